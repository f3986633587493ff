# shellcheck shell=bash
# Creates class data sharing archives, which halve the startup time, and on JDK 25 an AOT cache. Each is specific to one JVM
# build and one jar, so it is created on the machine that runs Balsa. Sourced after jvm.bash; requires curl.

# Checks whether a process listens on the port. Prefers the kernel's socket table to a test connection. If the listener's
# backlog is full, that connection could hang or fail, and the port would appear free. It could also use up the only connection
# that the listener accepts.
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
  # The archives only speed up startup, so a failure is ignored. A signal, however, aborts the whole script.
  (record_class_archives "$server" "$command") || (($? <= 128)) || exit 130
  [[ -z $cache ]] || touch "$cache" 2>/dev/null || true # An empty cache records a failure, which is then not repeated.
}

# Starts a two-server cluster, sends it requests and stops it. The first server writes its class archive to $1, and the client
# commands write theirs to $2. The second server offers TLS to the commands, and trains the AOT cache if this JVM uses one.
# Run this in a subshell: its traps stop the servers when that shell exits or is interrupted.
record_class_archives() {
  pids=()
  work=$(mktemp -d)
  # kill fails if the servers have already exited; the directory must still be removed.
  trap 'kill -TERM ${pids[@]+"${pids[@]}"} 2>/dev/null || true; wait || true; rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  local ports=() port cluster=archive-$$-$RANDOM cache server_jvm second_jvm tls_options=() client_options
  while ((${#ports[@]} < 4)); do
    port=$((61000 + RANDOM % 4500)) # Above the ephemeral ports of Linux, and above those that tests reserve.
    port_is_used $port || [[ " ${ports[*]:-} " == *" $port "* ]] || ports+=("$port")
  done
  local url=http://127.0.0.1:${ports[2]} second_url=http://127.0.0.1:${ports[3]}
  cache=$(aot_cache) || true
  ARCHIVES=$work server_flags # A JVM cannot record an archive while it uses one.
  server_jvm=("${FLAGS[@]}")
  ARCHIVES=$work command_flags
  unset "${!BALSA_@}" # The user's settings and credentials are for another cluster.

  # Without training, the servers exit before the optimizing compiler would pay off.
  second_jvm=(-XX:TieredStopAtLevel=1)
  # The cache lists the methods that were compiled, so lower thresholds shorten the training.
  [[ -z $cache ]] || second_jvm=(-XX:AOTMode=record "-XX:AOTConfiguration=$work/training" -XX:Tier3InvocationThreshold=20
    -XX:Tier0InvokeNotifyFreqLog=3)
  start_recorded_server 1 -XX:TieredStopAtLevel=1 "-XX:ArchiveClassesAtExit=$work/server.jsa"
  client_options=("--endpoints=$url")
  # This fails on a runtime without keytool.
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
  # One at a time, because a leader would otherwise wait for a successor that is stopping too.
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
    # The cluster ID ensures that no write goes to another server that took the port first.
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

# install_archive SOURCE TARGET: moves the file next to TARGET and then renames it, because mv copies between file systems, and
# a JVM must not map a partial copy.
install_archive() {
  [[ ! -f $1 ]] || { mv "$1" "$2.$$" && mv -f "$2.$$" "$2"; } || rm -f "$2.$$"
}
