# shellcheck shell=bash
# Runs three Balsa servers with the etcd port for the scripts in this directory, and cleans up. Sourced, not run.
# shellcheck disable=SC2034 # The scripts use these variables.
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../../.." && pwd)
# shellcheck source=.ci/lib/fail.bash
source "$root/.ci/lib/fail.bash"
# shellcheck source=deploy/local/ports.bash
source "$root/deploy/local/ports.bash"
work=$(mktemp -d)
chmod 755 "$work"

# Other timeouts only keep a broken run from hanging.
TIMEOUT_SECONDS=300

cluster() { "$root/deploy/local/cluster" --dir "$work/balsa" "$@"; }

# A script that starts other programs redefines this.
stop_programs() { :; }

clean_up() {
  local code=$?
  trap - EXIT
  stop_programs || true
  cluster down >/dev/null 2>&1 || true
  if ((code == 0)); then
    rm -rf "$work"
  else
    tail -n 10 "$work"/*.log "$work"/balsa/n*/server.log 2>/dev/null | cut -c 1-300 >&2 || true
    echo "logs are in $work" >&2
  fi
  exit "$code"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# check FUNCTION: runs it, and reports its name. Any failing command in it ends the script.
check() {
  local start=$SECONDS
  "$1" >"$work/check.log"
  echo "ok: ${1//_/ } ($((SECONDS - start)) s)"
}

expect_equal() { [[ $1 == "$2" ]] || fail "${FUNCNAME[1]}: expected '$2', got '$1'"; }

# is_rejected TEXT COMMAND...: whether the command fails with TEXT in its output.
is_rejected() {
  local output
  ! output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]]
}

# await COMMAND...: repeats the command until it succeeds.
await() {
  local end=$((SECONDS + TIMEOUT_SECONDS))
  until "$@" >"$work/await.log" 2>&1; do
    ((SECONDS < end)) || fail "timed out after $TIMEOUT_SECONDS s: $*"
    sleep 1
  done
}

# kill_process PID...: kills processes that this script started. Ignores empty arguments.
kill_process() {
  local pid
  for pid; do
    [[ -n $pid ]] || continue
    kill -KILL "$pid" || true
    wait "$pid" || true
  done
} 2>/dev/null

# Sets http_port and etcd_port, which belong to n1, and etcd_hosts. The four ports from spare_port are free for other programs.
start_cluster() {
  http_port=$(free_port)
  etcd_port=$(free_port)
  spare_port=$((etcd_port + 1000))
  # free_port also checks the ports 1,000 higher. These two ranges must overlap neither the HTTP nor the Raft ports.
  while (((etcd_port - http_port + 9003) % 1000 < 7)); do
    etcd_port=$(free_port)
    spare_port=$((etcd_port + 1000))
  done
  etcd_hosts=127.0.0.1:$etcd_port,127.0.0.1:$((etcd_port + 1)),127.0.0.1:$((etcd_port + 2))
  cluster up --base-port "$http_port" --etcd-port "$etcd_port" >/dev/null
}

# etcd_urls SCHEME
etcd_urls() { echo "$1://${etcd_hosts//,/,$1://}"; }

find_leader() {
  leader=$(cluster status | awk '$5 == "leader" && !found++ { print $1 }')
  [[ -n $leader ]]
}

# Kills Balsa's leader with SIGKILL, and sets `killed` to its ID.
kill_balsa_leader() {
  await find_leader
  killed=$leader
  cluster kill "$killed"
}

# gateway PATH JSON: calls the JSON gateway of the first server that responds.
gateway() {
  local host
  for host in ${etcd_hosts//,/ }; do
    ! curl -sf --max-time 30 -d "$2" "http://$host/v3/$1" || return 0
  done
  return 1
}
