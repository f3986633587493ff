# shellcheck shell=bash
# Drains and replaces nodes with the runbook's commands. Sourced after release.bash.

# Starting a JVM for each move would otherwise take the CPU time that the client's deadline needs.
change_defaults '/^env:/s/\[\]/[{name: JAVA_TOOL_OPTIONS, value: "-XX:TieredStopAtLevel=1"}]/'

use_local_volumes() { change_defaults '/^  className:/s/""/local/'; }

has_finding() { reports "$1" "any(.findings[]; .name == \"$2\" and (.mend | test(\"${3:-}\")))"; }

is_unschedulable() { [[ $(pod_field "$1" '.status.conditions[?(@.type == "PodScheduled")].reason') == Unschedulable ]]; }

# separated COUNT: each server works on another node, reports that node and its zone, and finds no risk.
separated() {
  local i node
  settle "$1"
  [[ $(for ((i = 0; i < $1; i++)); do node_of "$i" && echo; done | sort -u | wc -l) == "$1" ]] || fail "servers share a node"
  for ((i = 0; i < $1; i++)); do
    node=$(node_of "$i")
    [[ $(ask "$i" /v1/status | jq -r '"\(.nodeName) \(.zone)"') == "$node $(zone_of "$node")" ]] || fail "balsa-$i does not report $node and its zone"
  done
  await 60 "a healthy cluster without findings" reports 0 '.health == "healthy" and .findings == []'
}

# drain ORDINAL: drains that pod's node, and sets NODE to it. The pod must not move to another server's node.
drain() {
  NODE=$(node_of "$1")
  NODE=$NODE follow 'Drain the node'
  await 60 "balsa-$1 to wait for a node" is_unschedulable "$1"
}

return_node() {
  NODE=$1 follow 'Return the node'
}

drain_each_node() {
  local i
  for i in 0 1 2; do
    drain "$i"
    return_node "$NODE"
  done
  separated 3
}

# add_spare NODE: adds a node to the same zone.
add_spare() {
  add_node "$(zone_of "$1")"
  await_node "$NEW_NODE"
}

release_node() {
  NODE=$1 follow 'Release the node'
}

# replace_volume ORDINAL
replace_volume() {
  await 60 "balsa-$1 to wait for its volume" is_unschedulable "$1"
  POD=balsa-$1 follow 'Replace a volume'
}
