# shellcheck shell=bash
# Runs and stops steps. Sourced by .ci/run, which defines the sets.
# A run keeps its logs in $CI_RESULTS, and uses no result of an earlier run.

source .ci/lib/summary.bash

STOP_TIMEOUT_SECONDS=30
planned=() started=() failed=()
declare -A seconds
step_pid=

usage() {
  cat <<'HELP'
Usage: .ci/run                 run the default set, and stop at the first failure
       .ci/run release         run the default set and the release steps on one commit, and report every failure
       .ci/run STEP...         run these steps, for example those that have failed
       .ci/run --long STEP...  run their long forms, with a new seed and limits on timing
       .ci/run --list          list the default, release and manual steps

Needs Debian, JDK 25, Maven 3.10, Node.js 26, git and micromamba. As root, each step installs the other packages that it needs.
CI_SEED replaces the seed. Logs are kept in target/ci. docs/internals/testing.md says which step to run for which change.

Exit codes: 0 passed; 1 a step failed, or skipped a check that is not in .ci/allowed-skips; 2 invalid arguments, or a release
run with uncommitted changes
HELP
}

# list_set NAME STEP...: a step's description is the second line of its file.
list_set() {
  local name
  for name in "${@:2}"; do printf '%-8s %-18s %s\n' "$1" "$name" "$(sed -n '2s/^# //p' ".ci/steps/$name")"; done
}

step_processes() { ps -o pid=,stat= -s "$step_pid" | awk '$2 !~ /^Z/ { print $1 }' || true; }

signal_step() { step_processes | xargs -r kill "-$1" 2>/dev/null || true; }

# Sends SIGTERM first, so that the step can unmount disks and remove its files.
stop_step() {
  local deadline=$((SECONDS + STOP_TIMEOUT_SECONDS))
  signal_step TERM
  signal_step CONT
  while [[ -n $(step_processes) ]] && ((SECONDS < deadline)); do sleep 0.1; done
  signal_step KILL
  step_pid=
}

run_step() {
  local log=$CI_RESULTS/$1.log start=$SECONDS outcome=passed
  printf '\n== %s (started at %d s)\n' "$1" "$start"
  started+=("$1")
  : >"$log"
  # setsid identifies the step's processes even after their parent exits. env restores the signals that bash ignores in
  # background jobs, because some tests send SIGINT. Linux schedules each POSIX session as a group, which inherits no niceness.
  # shellcheck disable=SC2016 # The inner shell expands it.
  setsid env --default-signal=INT,QUIT bash -c 'nice 2>/dev/null >/proc/self/autogroup; exec bash "$0"' ".ci/steps/$1" \
    </dev/null >>"$log" 2>&1 &
  step_pid=$!
  tail -n +1 -s 0.1 -f --pid "$step_pid" "$log" &
  wait "$step_pid" || outcome=FAILED
  wait $! || true
  stop_step
  check_skips "$1" >>"$log" || outcome=FAILED
  seconds[$1]=$((SECONDS - start))
  [[ $outcome == passed ]] || failed+=("$1")
}

finish() {
  local code=$?
  trap - EXIT
  trap '' INT TERM HUP
  set +e
  [[ -z $step_pid ]] || { failed+=("${started[-1]}") && stop_step; }
  wait
  summarize "$code" || ((code != 0)) || code=1
  exit "$code"
}

# plan ARGUMENT...: sets CI_SET and the planned steps.
plan() {
  local name
  case $* in
    --help | -h) usage && exit ;;
    --list) list_set default "${DEFAULT[@]}" && list_set release "${RELEASE[@]}" && list_set manual "${MANUAL[@]}" && exit ;;
    '') CI_SET=default planned=("${DEFAULT[@]}") ;;
    release) CI_SET=release planned=("${DEFAULT[@]}" "${RELEASE[@]}") ;;
    '--long '*) CI_SET=long planned=("${@:2}") ;;
    *) CI_SET=steps planned=("$@") ;;
  esac
  for name in "${planned[@]}"; do
    if [[ $name == */* || ! -f .ci/steps/$name ]]; then
      echo ".ci/run: '$name' is not a step; see .ci/run --help and --list" >&2
      exit 2
    fi
  done
  if [[ $CI_SET == release && -n $(git status --porcelain) ]]; then
    echo ".ci/run: a release run checks one commit; commit or remove the changes that git status lists" >&2
    exit 2
  fi
}

main() {
  local name seed=1
  plan "$@"
  commit=$(current_commit)
  [[ $CI_SET != long ]] || seed=$((SRANDOM << 16))
  mkdir -p target/ci
  CI_RESULTS=$(mktemp -d "$PWD/target/ci/$(date +%Y%m%d-%H%M%S)-XXX")
  export CI_RESULTS CI_SET CI_SEED=${CI_SEED:-$seed}
  bash -c 'source .ci/lib/step.bash && need ps procps'
  trap finish EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM

  for name in "${planned[@]}"; do
    run_step "$name"
    [[ ${#failed[@]} == 0 || $CI_SET != default ]] || break
  done
}
