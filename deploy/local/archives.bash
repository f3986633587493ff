# shellcheck shell=bash
# Creates class data sharing archives, which halve the startup time. An archive is specific to one JVM build and one jar, so
# it is created on the machine that runs Balsa. Sourced after jvm.bash; requires curl.

# Checks whether a process listens on the port. Prefers the kernel's socket table, because a test connection could hang in a
# full backlog, make the port look free, or use up the only connection that the listener accepts.
port_is_used() {
  if [[ -r /proc/net/tcp ]]; then
    cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
      awk -v port="$(printf ':%04X' "$1")" '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }'
  else
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
  fi
}

# Creates the class archives if they are missing or older than the jar.
make_class_archives() {
  local server command
  server=$(class_archive server)
  command=$(class_archive command)
  [[ ! -f $server || $server -ot $JAR || ! -f $command || $command -ot $JAR ]] || return 0
  printf 'creating class archives for faster startup (takes a few seconds, once per build and JVM)\n' >&2
  rm -f "$server" "$command"
  # The archives only speed up startup, so a failure is ignored. A signal, however, aborts the whole script.
  (record_class_archives "$server" "$command") || (($? <= 128)) || exit 130
}

# Starts a two-server cluster, sends it requests and stops it. The first server writes its class archive to $1, and a client
# command writes its archive to $2. A single server would not load the classes for peer communication. Run this in a subshell:
# its traps stop the servers when that shell exits or is interrupted.
record_class_archives() {
  pids=()
  work=$(mktemp -d)
  # kill fails if the servers have already exited; the directory must still be removed.
  trap 'kill -TERM ${pids[@]+"${pids[@]}"} 2>/dev/null || true; wait || true; rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  server_flags
  FLAGS+=(-XX:TieredStopAtLevel=1) # These servers exit before the optimizing compiler would pay off.
  local ports=() port url i cluster=archive-$$-$RANDOM
  while ((${#ports[@]} < 3)); do
    port=$((61000 + RANDOM % 4500)) # Above the ephemeral ports of Linux, and above those that tests reserve.
    port_is_used $port || [[ $port == "${ports[0]:-}" || $port == "${ports[1]:-}" ]] || ports+=("$port")
  done
  for i in 1 2; do
    local own=()
    ((i > 1)) || own=("-XX:ArchiveClassesAtExit=$work/server.jsa")
    "$JAVA" "${FLAGS[@]}" ${own[@]+"${own[@]}"} -jar "$JAR" server --id n$i --data-dir "$work/n$i" --cluster-id "$cluster" \
      --http "127.0.0.1:$((i == 1 ? ports[2] : 0))" \
      --raft "127.0.0.1:${ports[i - 1]}" --peers "n1=127.0.0.1:${ports[0]},n2=127.0.0.1:${ports[1]}" --preset lan \
      </dev/null >"$work/n$i.log" 2>&1 &
    pids+=($!)
  done
  url=http://127.0.0.1:${ports[2]}
  for _ in {1..600}; do
    # The cluster ID ensures that the write below never goes to another server that took the port first.
    if curl -sf --noproxy '*' --max-time 5 -o /dev/null "$url/readyz" &&
      [[ $(curl -sf --noproxy '*' --max-time 5 "$url/v1/status") == *"\"$cluster\""* ]]; then
      curl -sfL --noproxy '*' -o /dev/null -X PUT --data-binary hello "$url/v1/kv/greeting" || true
      curl -sfL --noproxy '*' -o /dev/null "$url/v1/kv/greeting" -o /dev/null "$url/v1/kv?prefix=g" \
        -o /dev/null "$url/metrics" || true
      command_flags
      "$JAVA" "${FLAGS[@]}" "-XX:ArchiveClassesAtExit=$work/command.jsa" -jar "$JAR" get greeting --endpoints "$url" \
        </dev/null &>"$work/command.log" || true
      break
    fi
    for i in ${pids[@]+"${pids[@]}"}; do
      kill -0 "$i" 2>/dev/null || break 2
    done
    sleep 0.1
  done
  kill -TERM ${pids[@]+"${pids[@]}"} 2>/dev/null || true
  wait || true
  pids=()
  install_archive "$work/server.jsa" "$1"
  install_archive "$work/command.jsa" "$2"
}

# install_archive SOURCE TARGET: moves the file next to TARGET and then renames it, because mv copies between file systems, and
# a JVM must not map a partial copy.
install_archive() {
  [[ ! -f $1 ]] || { mv "$1" "$2.$$" && mv -f "$2.$$" "$2"; } || rm -f "$2.$$"
}
