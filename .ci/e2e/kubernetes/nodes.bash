# shellcheck shell=bash
# Adds and breaks nodes. Sourced, not run. Node N is named nodeN, and has the address 192.168.77.(100+N) and the pods 10.244.N.0/24.
# Node 0 runs only the client. A number is never reused, so a replacement is a new node, as in a cloud.
# shellcheck disable=SC2034 # The control plane and the workers use these variables.

# shellcheck source=.ci/e2e/containers/common.bash
source "$DEPLOY/../.ci/e2e/containers/common.bash"
# shellcheck source=.ci/e2e/kubernetes/confine.bash
source "$DEPLOY/../.ci/e2e/kubernetes/confine.bash"

CONTROL_IP=192.168.77.1
UNCACHED_DNS_PORT=54
SERVICE_RANGE=10.96.0.0/24
NODE_NUMBERS=({0..29})
ZONE_LABEL=topology.kubernetes.io/zone

start() { "$@" &>"$1.log" & }

node_ip() { echo "192.168.77.$((100 + $1))"; }
node_mac() { printf '02:00:00:00:01:%02x' "$1"; }

# Prints the commands for `ip -batch` that route to all nodes but the given one. Permanent neighbours make a dead node time out.
# routes DEVICE [NUMBER]
routes() {
  local n
  for n in "${NODE_NUMBERS[@]}"; do
    [[ $n != "${2:-}" ]] || continue
    echo "neighbour add $(node_ip "$n") lladdr $(node_mac "$n") dev $1"
    echo "route add 10.244.$n.0/24 via $(node_ip "$n")"
  done
}

# add_node [ZONE]: boots a node in its own namespaces and cgroups, and sets NEW_NODE to its name.
add_node() {
  local n=0 controller group
  while [[ -e /run/node$n.pid ]]; do n=$((n + 1)); done
  NEW_NODE=node$n
  ip netns add "$NEW_NODE"
  ip link add "$NEW_NODE" up master lan type veth peer eth0 address "$(node_mac "$n")" netns "$NEW_NODE"
  (
    for controller in "${CONTROLLERS[@]}"; do
      group=/sys/fs/cgroup/$controller/$NEW_NODE
      create_cgroup "$group"
      echo "$BASHPID" >"$group/cgroup.procs"
    done
    exec nsenter --net="/run/netns/$NEW_NODE" "${UNSHARE[@]}" catatonit -- "$DEPLOY/../.ci/e2e/kubernetes/worker" "$n" "${1:-}"
  ) &>"$WORK/$NEW_NODE.log" </dev/null &
  echo $! >"/run/$NEW_NODE.pid"
  disown
}

# await_node NODE: waits until it is ready, and gives it local volumes.
await_node() {
  await 300 "$1" kubectl wait --for=condition=ready "node/$1"
  create_volumes local "$1" 11 "{\"operator\": \"In\", \"values\": [\"$1\"]}"
}

# create_volumes CLASS NAME COUNT HOSTS: each volume is a directory that the matching hosts can mount, and is used only once.
create_volumes() {
  seq -f "$WORK/disks/$2-%g" "$3" | xargs mkdir -p
  jq -n --arg class "$1" --arg name "$2" --argjson count "$3" --argjson hosts "$4" --arg disks "$WORK/disks" '
    range(1; $count + 1) | {apiVersion: "v1", kind: "PersistentVolume", metadata: {name: "\($name)-\(.)"},
      spec: {storageClassName: $class, capacity: {storage: "100Gi"}, accessModes: ["ReadWriteOnce"], local: {path: "\($disks)/\($name)-\(.)"},
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: "kubernetes.io/hostname"} + $hosts]}]}}}}' |
    kubectl create -f - >/dev/null
}

nodes_in() { kubectl get nodes -l "$ZONE_LABEL=$1" -o 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{end}'; }

zone_of() { kubectl get node "$1" -o json | jq -r --arg key "$ZONE_LABEL" '.metadata.labels[$key]'; }

# on NODE COMMAND…
on() { nsenter --target "$(<"/run/$1.pid")" --net --mount "${@:2}"; }

# Packets vanish, without a reset or an ICMP error.
cut_off() { ip link set "$1" nomaster; }
reconnect() { ip link set "$1" master lan; }

power_off() {
  cut_off "$1"
  kill -KILL "$(<"/run/$1.pid")"
}

# await_failure NODE…: waits until Kubernetes has noticed.
await_failure() { kubectl wait --for=condition=ready=unknown --timeout 3m node "$@" >/dev/null; }
