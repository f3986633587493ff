# shellcheck shell=bash
# Creates class data sharing archives, which halve the startup time. On JDK 25, also creates an ahead-of-time (AOT) cache. Each
# file works only with one JVM build and one jar, so it is created on the machine that runs Balsa. Source this file after
# jvm.bash. Requires curl.

# Checks whether a process listens on the port. Reads the kernel's socket table if possible, because a test connection has two
# drawbacks: it can hang or fail if the listener's backlog is full, and some listeners accept only one connection.
port_is_used() {
  if [[ -r /proc/net/tcp ]]; then
    cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
      awk -v port="$(printf ':%04X' "$1")" '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }'
  else
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
  fi
}

# Creates the class archives if they are missing or older than the jar, or if this JVM lacks its AOT cache.
make_class_archives() {
  local server command cache
  server=$(class_archive server)
  command=$(class_archive command)
  cache=$(aot_cache) || true
  [[ ! -f $server || $server -ot $JAR || ! -f $command || $command -ot $JAR || ($cache && ! -f $cache) ]] || return 0
  printf 'creating class archives for faster startup (takes up to a minute, once per build and JVM)\n' >&2
  rm -f "$server" "$command" "${server%.jsa}"-*.aot
  # The archives only speed up startup, so a failure is only reported. A signal, however, aborts the whole script.
  (record_class_archives "$server" "$command") || (($? <= 128)) || exit 130
  local file
  for file in "$server" "$command" ${cache:+"$cache"}; do
    [[ -s $file ]] || printf 'warning: could not create %s, so startup will be slower. Check that %s has 500 MiB free.\n' \
      "$file" "${TMPDIR:-/tmp}" >&2
  done
  # An empty cache file spares every later start of a local cluster another attempt. The script prepare deletes it.
  if [[ $cache && ! -s $cache ]] && touch "$cache" 2>/dev/null; then
    echo "To try again, run lib/prepare, or in a clone delete that empty .aot file." >&2
  fi
}

# Records the archives by running a temporary two-server cluster and sending it requests. The first server's class archive goes
# to $1, and the client commands' archive goes to $2. The second server accepts TLS, so that the commands load the TLS classes
# too. If this JVM uses an AOT cache, the second server also records the training data for that cache. Run this function in a
# subshell: its traps stop the servers when that shell exits or is interrupted.
record_class_archives() {
  pids=()
  work=$(mktemp -d)
  # kill fails if the servers have already exited; the directory must still be removed.
  trap 'kill -TERM ${pids[@]+"${pids[@]}"} 2>/dev/null || true; wait || true; rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  local ports=() port cluster=archive-$$-$RANDOM cache server_jvm second_jvm tls_options=() client_options
  while ((${#ports[@]} < 4)); do
    port=$((61000 + RANDOM % 4500)) # Above Linux's ephemeral port range, and above the ports that tests reserve.
    port_is_used $port || [[ " ${ports[*]:-} " == *" $port "* ]] || ports+=("$port")
  done
  local url=http://127.0.0.1:${ports[2]} second_url=http://127.0.0.1:${ports[3]}
  cache=$(aot_cache) || true
  ARCHIVES=$work server_flags # $work has no archive yet: a JVM cannot record an archive while it uses one.
  server_jvm=("${FLAGS[@]}")
  ARCHIVES=$work command_flags
  unset "${!BALSA_@}" # The user's settings and credentials are for another cluster.

  # Unless it trains the AOT cache, the second server runs too briefly to benefit from the optimizing compiler.
  second_jvm=(-XX:TieredStopAtLevel=1)
  # The AOT cache records which methods were compiled during training. Lower compilation thresholds let a shorter training run
  # cover those methods.
  [[ -z $cache ]] || second_jvm=(-XX:AOTMode=record "-XX:AOTConfiguration=$work/training" -XX:Tier3InvocationThreshold=20
    -XX:Tier0InvokeNotifyFreqLog=3)
  start_recorded_server 1 -XX:TieredStopAtLevel=1 "-XX:ArchiveClassesAtExit=$work/server.jsa"
  client_options=("--endpoints=$url")
  # Creating certificates fails on a Java runtime without keytool. The commands then use plain HTTP.
  if "$JAVA" "${FLAGS[@]}" -jar "$JAR" cert --dir "$work/certs" n2=127.0.0.1 </dev/null &>"$work/cert.log"; then
    tls_options=(--tls-cert "$work/certs/n2.pem" --tls-key "$work/certs/n2-key.pem" --tls-optional)
    client_options=("--endpoints=${second_url/http/https}" "--cacert=$work/certs/ca.pem" "--cert=$work/certs/client.pem"
      "--key=$work/certs/client-key.pem")
  fi
  start_recorded_server 2 "${second_jvm[@]}"

  local is_trained=no pid
  if await_recorded_server "$url" && await_recorded_server "$second_url"; then
    curl -sfL --noproxy '*' -o /dev/null -X PUT --data-binary hello "$url/v1/kv/greeting" || true
    curl -sfL --noproxy '*' -o /dev/null "$url/v1/kv/greeting" -o /dev/null "$url/v1/kv?prefix=g" \
      -o /dev/null "$url/metrics" -o /dev/null "$second_url/metrics" || true
    "$JAVA" "${FLAGS[@]}" "-XX:ArchiveClassesAtExit=$work/command.jsa" -cp "$JAR" io.balsa.TrainingRun commands "$work" \
      "${client_options[@]}" --timeout=20s </dev/null &>"$work/command.log" || true
    if [[ -n $cache ]] && "$JAVA" "${FLAGS[@]}" -cp "$JAR" io.balsa.TrainingRun load "$url" "$second_url" </dev/null &>"$work/load.log"; then
      is_trained=yes
    fi
  fi
  # Stops the servers one at a time. Otherwise, the leader would wait to transfer its leadership to a server that is also
  # stopping.
  for pid in ${pids[@]+"${pids[@]}"}; do
    kill -TERM "$pid" 2>/dev/null || true
    wait "$pid" || true
  done
  pids=()
  install_archive "$work/server.jsa" "$1"
  install_archive "$work/command.jsa" "$2"
  if [[ $is_trained == yes ]] && "$JAVA" "${server_jvm[@]}" "${AOT_OPTS[@]}" -XX:AOTMode=create "-XX:AOTConfiguration=$work/training" \
    "-XX:AOTCache=$work/server.aot" -jar "$JAR" </dev/null &>"$work/cache.log"; then
    install_archive "$work/server.aot" "$cache"
  fi
}

# start_recorded_server NUMBER JVM_FLAG...: starts a server of the cluster in record_class_archives, whose variables it uses.
start_recorded_server() {
  "$JAVA" "${server_jvm[@]}" "${@:2}" -jar "$JAR" server --id "n$1" --data-dir "$work/n$1" --cluster-id "$cluster" \
    --http "127.0.0.1:${ports[$1 + 1]}" --raft "127.0.0.1:${ports[$1 - 1]}" \
    --peers "n1=127.0.0.1:${ports[0]},n2=127.0.0.1:${ports[1]}" ${tls_options[@]+"${tls_options[@]}"} </dev/null >"$work/n$1.log" 2>&1 &
  pids+=($!)
}

# await_recorded_server URL: waits until that server is ready. Fails after a minute, or if a server has exited.
await_recorded_server() {
  local pid
  for _ in {1..600}; do
    # Checks the cluster ID, so that the test writes cannot go to an unrelated server that took the port first.
    if curl -sf --noproxy '*' --max-time 5 -o /dev/null "$1/readyz" &&
      [[ $(curl -sf --noproxy '*' --max-time 5 "$1/v1/status") == *"\"$cluster\""* ]]; then
      return 0
    fi
    for pid in ${pids[@]+"${pids[@]}"}; do
      kill -0 "$pid" 2>/dev/null || return 1
    done
    sleep 0.1
  done
  return 1
}

# install_archive SOURCE TARGET: moves SOURCE to TARGET atomically, so that a JVM never maps a partial file. A move between file
# systems is a copy, so the file first goes to a temporary name next to TARGET.
install_archive() {
  [[ ! -f $1 ]] || { mv "$1" "$2.$$" && mv -f "$2.$$" "$2"; } || rm -f "$2.$$"
}
