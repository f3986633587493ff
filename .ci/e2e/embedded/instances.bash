# shellcheck shell=bash
# Runs instances 1 to 3 of the example, each in a network namespace that is attached to a bridge. Sourced, not run.
# shellcheck disable=SC2154 # The caller sets `jar`, `work` and `javas`.

INSTANCES=(1 2 3)
SUBNET=10.43.0
namespaces=() # By instance: the process that keeps its namespace alive.
pids=()       # By instance: its JVM, while it should be running.
starts=(0 0 0 0)

url() { echo "http://$SUBNET.$1:8081"; }

has_own_network() { [[ ! /proc/$1/ns/net -ef /proc/$$/ns/net ]]; }

create_network() {
  local i
  ip link set lo up
  ip link add switch type bridge
  ip address add "$SUBNET.254/24" dev switch
  ip link set switch up
  for i in "${INSTANCES[@]}"; do
    unshare --net tail --pid $$ -f /dev/null &
    namespaces[i]=$!
    await "a network namespace" has_own_network $!
    ip link add "port$i" type veth peer name eth0 netns $!
    ip link set "port$i" master switch up
    nsenter --net --target $! sh -ec "ip link set lo up; ip address add $SUBNET.$i/24 dev eth0; ip link set eth0 up"
  done
}

# Packets are then dropped silently, in both directions.
disconnect() { ip link set "port$1" nomaster; }
reconnect() { ip link set "port$1" master switch; }

# isolate INSTANCE on|off: isolated instances cannot reach each other, but this script can reach them.
isolate() { ip link set "port$1" type bridge_slave isolated "$2"; }

# start INSTANCE: neighbours use different JDKs, and each restart switches to the next one.
start() {
  local i=$1 jar=$jar open=(--balsa.embedded.settings.allow-unauthenticated=true)
  # The nodes authenticate each other with the token, which the last release cannot.
  [[ -e $work/operator.token ]] || (umask 077 && cat /proc/sys/kernel/random/uuid >"$work/operator.token")
  [[ -n ${N1_JAR:-} ]] || open+=(--balsa.embedded.settings.operator-token="$work/operator.token")
  [[ $i != 1 || -z ${N1_JAR:-} ]] || jar=$N1_JAR
  local java=${javas[(i + starts[i]++) % ${#javas[@]}]}
  nsenter --net --target "${namespaces[i]}" "$java" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar "$jar" \
    --instance="$i" \
    --balsa.embedded.data-dir="$work/n$i" \
    --balsa.embedded.http="$SUBNET.$i:8081" \
    --balsa.embedded.peers="n1=$SUBNET.1:9081,n2=$SUBNET.2:9081,n3=$SUBNET.3:9081" \
    "${open[@]}" \
    --balsa.election.ttl="${ELECTION_TTL:-3s}" \
    --balsa.election.shutdown-grace-period=5m \
    --spring.lifecycle.timeout-per-shutdown-phase=6m \
    --balsa.jobs.warn-after=3s \
    --balsa.deadline=60s \
    --probe.directory="$work" \
    --meter.source="$work/meter" \
    --meter.interval=200ms </dev/null >>"$work/n$i.log" 2>&1 &
  pids[i]=$!
}

has_exited() { ! kill -0 "$1" 2>/dev/null; }

# signal INSTANCE SIGNAL: begins to stop an instance. Call await_exit next.
signal() {
  stopping=${pids[$1]}
  unset "pids[$1]"
  disown "$stopping" # Otherwise, bash reports the signal.
  kill "-$2" "$stopping"
}

await_exit() {
  await "process $stopping to exit" has_exited "$stopping"
  stopping=
}

stop_everything() {
  local pid
  for pid in "${pids[@]}" "${namespaces[@]}" ${stopping:+"$stopping"}; do
    disown "$pid" 2>/dev/null || true
    kill -KILL "$pid" 2>/dev/null || true
  done
}
