# shellcheck shell=bash
# Runs and stops steps. Sourced by .ci/run, which defines default_plan and release_plan.
# A run keeps its state in $CI_RESULTS: `started` lists the steps in order, STEP.log is a step's output, STEP.pid exists while
# it runs, and STEP.result holds its exit code and duration.

source .ci/lib/summary.bash

STOP_TIMEOUT_SECONDS=30
keep_going=

usage() {
  cat <<'HELP'
Usage: .ci/run [--keep-going] [release | STEP...]

  .ci/run           run the default steps
  .ci/run release   run the default steps, then the release steps
  .ci/run STEP...   run only these steps, in this order
  --keep-going      start the remaining steps even after a failure
  --list            list the steps

Needs Debian, JDK 17, Maven, git and micromamba. Each step builds what is missing and, as root, installs the packages it
needs. JDK25 is the home directory of JDK 25. Logs are kept in target/ci.

Exit codes: 0 passed; 1 a step failed, or skipped a check that is not in .ci/allowed-skips; 2 invalid arguments
HELP
}

# Prints each step with its description, which is the second line of its file.
# shellcheck disable=SC2317 # The plans call these functions.
list_steps() (
  run() { for name; do printf '  %-20s %s\n' "$name" "$(sed -n '2s/^# //p' ".ci/steps/$name")"; done; }
  # shellcheck disable=SC2086 # Each lane is a list of words.
  run_lanes() { run $1 $2; }
  echo "Default steps:"
  default_plan
  echo "Release steps:"
  release_plan
)

# session_processes ID: prints the live processes that have this POSIX session ID.
session_processes() { ps -o pid=,stat= -s "$1" | awk '$2 !~ /^Z/ { print $1 }' || true; }

signal_session() { session_processes "$2" | xargs -r kill "-$1" 2>/dev/null || true; }

# stop_sessions ID...: sends SIGTERM first, so that the steps can unmount disks and remove their files.
stop_sessions() {
  local id deadline=$((SECONDS + STOP_TIMEOUT_SECONDS))
  for id; do
    signal_session TERM "$id"
    signal_session CONT "$id"
  done
  for id; do
    while [[ -n $(session_processes "$id") ]] && ((SECONDS < deadline)); do sleep 0.1; done
    signal_session KILL "$id"
  done
}

run_step() {
  local name=$1 files=$CI_RESULTS/$1 start=$SECONDS code=0 pid
  printf '\n== %s (started at %d s)\n' "$name" "$start"
  echo "$name" >>"$CI_RESULTS/started"
  : >"$files.log"
  # setsid identifies the step's processes even after their parent exits. env restores the signals that bash ignores in
  # background jobs, because some tests send SIGINT. Linux schedules each POSIX session as a group, which inherits no niceness.
  # shellcheck disable=SC2016 # The inner shell expands it.
  setsid env --default-signal=INT,QUIT bash -c 'nice 2>/dev/null >/proc/self/autogroup; exec bash "$0"' ".ci/steps/$name" \
    </dev/null >>"$files.log" 2>&1 &
  pid=$!
  echo "$pid" >"$files.pid"
  [[ ! -e $CI_RESULTS/stopping ]] || kill "$pid"
  tail -n +1 -s 0.1 -f --pid "$pid" "$files.log" &
  wait "$pid" || code=$?
  wait $! || true
  stop_sessions "$pid"
  rm "$files.pid"
  [[ -e $CI_RESULTS/stopping ]] || echo "$code $((SECONDS - start))" >"$files.result"
  ((code == 0)) || touch "$CI_RESULTS/failed"
}

# run STEP...: runs the steps in order.
run() {
  local name
  for name; do
    if [[ -e $CI_RESULTS/stopping || (-e $CI_RESULTS/failed && -z $keep_going) ]]; then
      echo "$name" >>"$CI_RESULTS/not-run"
    else
      run_step "$name"
    fi
  done
}

# run_lanes "STEP..." "STEP...": runs two lists concurrently. The second list's output is printed when both are done.
# shellcheck disable=SC2086 # Each lane is a list of words.
run_lanes() {
  run $2 >"$CI_RESULTS/second-lane" &
  local lane=$!
  run $1
  wait "$lane"
  cat "$CI_RESULTS/second-lane"
}

finish() {
  local code=$? running
  trap - EXIT
  trap '' INT TERM HUP
  set +e
  touch "$CI_RESULTS/stopping"
  mapfile -t running < <(cat "$CI_RESULTS"/*.pid 2>/dev/null)
  stop_sessions "${running[@]}"
  wait
  summarize "$code" || ((code != 0)) || code=1
  exit "$code"
}

usage_error() {
  echo ".ci/run: $*" >&2
  exit 2
}

main() {
  local argument steps=() release=
  for argument; do
    case $argument in
      --help | -h) usage && exit ;;
      --list) list_steps && exit ;;
      --keep-going) keep_going=yes ;;
      release) release=yes ;;
      -*) usage_error "unknown option '$argument'; see .ci/run --help" ;;
      *)
        [[ $argument != */* && -f .ci/steps/$argument ]] || usage_error "unknown step '$argument'; see .ci/run --list"
        [[ " ${steps[*]} " != *" $argument "* ]] || usage_error "step '$argument' is given twice"
        steps+=("$argument")
        ;;
    esac
  done
  [[ -z $release || ${#steps[@]} == 0 ]] || usage_error "'release' runs every step and cannot be combined with step names"

  mkdir -p target/ci
  CI_RESULTS=$(mktemp -d "$PWD/target/ci/$(date +%Y%m%d-%H%M%S)-XXX")
  export CI_RESULTS
  bash -c 'source .ci/lib/step.bash && need ps procps'
  touch "$CI_RESULTS/started"
  trap finish EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM

  if ((${#steps[@]} > 0)); then
    run "${steps[@]}"
  else
    default_plan
    [[ -z $release ]] || release_plan
  fi
}
