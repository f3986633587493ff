# shellcheck shell=bash
# Finds free ports for local test clusters. Sourced, not run.

# shellcheck source=deploy/local/archives.bash
source "$(dirname "${BASH_SOURCE[0]}")/archives.bash" # For port_is_used.

# free_port: finds four consecutive free ports, and prints the first. The four corresponding Raft ports, which are 1000 higher,
# are free too. All eight ports are below the kernel's ephemeral range, and below the range that the Java tests use.
free_port() {
  local port first used
  while true; do
    first=$((10000 + RANDOM % 8990))
    used=
    for ((port = first; port < first + 4; port++)); do
      if port_is_used "$port" || port_is_used $((port + 1000)); then used=yes; fi
    done
    [[ -n $used ]] || break
  done
  echo "$first"
}
