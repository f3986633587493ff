# shellcheck shell=bash
# Runs and stops steps. Sourced by .ci/run, which defines the groups.
# A run keeps its logs in $CI_RESULTS. Each result is appended to the ledger of the tree that was tested, as
# "STEP passed|FAILED SECONDS LOG".

source .ci/lib/summary.bash

STOP_TIMEOUT_SECONDS=30
declare -A steps_of=()
groups=() planned=() started=() failed=()
step_pid=

usage() {
  cat <<'HELP'
Usage: .ci/run [--keep-going] [release | GROUP... | STEP...]

  .ci/run           run the groups check and short
  .ci/run release   run the steps that have not yet passed for this exact tree, except the short forms
  .ci/run NAME...   run these groups or steps; their results count for a release
  --keep-going      start the remaining steps even after a failure
  --list            list the groups and their steps

Needs Debian, JDK 17, Maven, git and micromamba. As root, each step installs the packages that it needs. JDK25 is the home
directory of JDK 25. Logs and results are kept in target/ci.

Exit codes: 0 passed; 1 a step failed, or skipped a check that is not in .ci/allowed-skips; 2 invalid arguments
HELP
}

group() {
  groups+=("$1")
  steps_of[$1]=${*:2}
}

# A step's description is the second line of its file.
list_steps() {
  local group name
  for group in "${groups[@]}"; do
    echo "$group"
    for name in ${steps_of[$group]}; do
      printf '  %-20s %s\n' "$name" "$(sed -n '2s/^# //p' ".ci/steps/$name")"
    done
  done
}

# Prints the hash of the working tree, including uncommitted changes and new files.
tree_hash() (
  export GIT_INDEX_FILE=$CI_RESULTS/index
  git read-tree HEAD && git add --all && git write-tree
)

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
  if [[ $(tree_hash) != "$CI_TREE" ]]; then
    echo "FAILED: files have changed during the run; see git status" >>"$log"
    outcome=FAILED
  fi
  echo "$1 $outcome $((SECONDS - start)) ${log#"$PWD"/}" >>"$ledger"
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

usage_error() {
  echo ".ci/run: $*" >&2
  exit 2
}

# plan NAME: adds a step, or the steps of a group.
plan() {
  local name
  for name in ${steps_of[$1]:-$1}; do
    [[ $name != */* && -f .ci/steps/$name ]] || usage_error "unknown group or step '$name'; see .ci/run --list"
    [[ " ${planned[*]} " == *" $name "* ]] || planned+=("$name")
  done
}

main() {
  local name keep_going='' release=''
  for name; do
    case $name in
      --help | -h) usage && exit ;;
      --list) list_steps && exit ;;
      --keep-going) keep_going=yes ;;
      release) release=yes ;;
      -* | '') usage_error "unknown option '$name'; see .ci/run --help" ;;
      *) plan "$name" ;;
    esac
  done
  if [[ -n $release ]]; then
    ((${#planned[@]} == 0)) || usage_error "'release' cannot be combined with groups or steps"
    for name in "${groups[@]}"; do [[ $name == short ]] || plan "$name"; done
  elif ((${#planned[@]} == 0)); then
    plan check
    plan short
  fi

  mkdir -p target/ci/trees
  CI_RESULTS=$(mktemp -d "$PWD/target/ci/$(date +%Y%m%d-%H%M%S)-XXX")
  CI_TREE=$(tree_hash)
  export CI_RESULTS CI_TREE
  ledger=target/ci/trees/$CI_TREE
  touch "$ledger"
  bash -c 'source .ci/lib/step.bash && need ps procps'
  trap finish EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM

  for name in "${planned[@]}"; do
    [[ -n $release && $(last_result "$name") == passed* ]] || run_step "$name"
    [[ ${#failed[@]} == 0 || -n $keep_going ]] || break
  done
}
