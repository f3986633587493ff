# shellcheck shell=bash
# Functions shared by the container tests. Sourced, not run.

# shellcheck source=.ci/lib/fail.bash
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/fail.bash"

# await SECONDS WHAT COMMAND…: until the command succeeds.
await() {
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || fail "timed out waiting for $what"
    sleep 1 # An attempt can cost a podman exec and a TLS handshake, which take CPU time from the servers.
  done
}

# put URL KEY VALUE: acknowledged.
put() { curl -sfL --max-time 10 -o /dev/null -X PUT --data-binary "$3" "$1/v1/kv/$2"; }

# holds URL KEY VALUE: linearizable.
holds() { [[ $(curl -sfL --max-time 10 "$1/v1/kv/$2?raw") == "$3" ]]; }
