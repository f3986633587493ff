# shellcheck shell=bash
# The progress checker, and the faults that stop jobs while all processes stay alive. Sourced, not run.
# While a healthy instance and a majority exist, each job must run within PROGRESS_SECONDS, or an instance must give the
# same reason in a warning and in the gauge balsa.job.blocked.
# shellcheck disable=SC2154 # The caller sets `work` and `victim`.

PROGRESS_SECONDS=${PROGRESS_SECONDS:-30}
JOBS=(tick slow report unlimited limited refreshed)

any_has_logged() {
  local i
  for i in "${INSTANCES[@]}"; do has_logged "$i" "$1" && return; done
  return 1
}

has_run() { any_has_logged "Probe (run|locked) $1 "; }

has_run_or_is_explained() {
  local i reason
  has_run "$1" && return
  for i in "${INSTANCES[@]}"; do
    reason=$(since_mark "$i" | sed -n "s/.* Probe gauge .*\.$1 //p" | tail -n 1)
    if [[ -n $reason ]] && grep -q "WARN.* job '[^']*\.$1' .*($reason)" "$work/n$i.log"; then
      echo "  n$i reports that $1 is blocked: $reason"
      return
    fi
  done
  return 1
}

# check_progress CONDITION [EXTRA_JOB]: each job must meet the condition in time. Most faults allow no excuse.
check_progress() {
  local job end=$((SECONDS + PROGRESS_SECONDS))
  mark_logs
  for job in "${JOBS[@]}" "${@:2}"; do
    until "$1" "$job"; do
      ((SECONDS < end)) || fail "the job $job did not meet the condition $1 within $PROGRESS_SECONDS s"
      sleep 0.5
    done
  done
}

# begin_hang FILE...
begin_hang() {
  mark_logs
  touch "$@"
  await "a job to hang" any_has_logged 'Probe hanging'
}

# A job without a time limit occupies the only thread of another job.
fault_hang() {
  begin_hang "$work/hang"
  check_progress has_run_or_is_explained
  rm "$work/hang"
}

# A job with a time limit ignores its interrupt, so another instance must take over.
fault_deadlock() {
  local i
  begin_hang "$work"/deadlock-n{1,2,3}
  for i in "${INSTANCES[@]}"; do has_logged "$i" 'Probe hanging' || rm "$work/deadlock-n$i"; done
  check_progress has_run
  rm "$work"/deadlock-n?
}

fault_refresh() {
  local count
  mark_logs
  for count in 1 2; do
    touch "$work/refresh-n$victim"
    await "refresh $count" has_logged "$victim" 'Probe refreshed' "$count"
  done
  check_progress has_run
}

restart_victim() {
  signal "$victim" TERM
  await_exit
  mark_logs
  start "$victim"
  await "n$victim to start" has_logged "$victim" 'Started MeterApplication'
  await "n$victim to be ready" is_ready "$victim"
}

force_release() { request "/v1/locks/meter?fence=$(request /v1/locks/meter | jq .fence)" -X DELETE -o /dev/null; }

# One instance has no scheduling, and the leadership passes through the complete queue.
fault_disable() {
  touch "$work/unscheduled"
  restart_victim
  rm "$work/unscheduled"
  for _ in "${INSTANCES[@]}"; do
    await "the leadership to be released" force_release
    check_progress has_run
  done
  restart_victim
}

is_unready() { ! is_ready "$1"; }

# No majority exists while a ShedLock job releases its lock.
fault_outage() {
  local i
  begin_hang "$work/hold-shedlock" "$work/shedlock"
  for i in "${INSTANCES[@]}"; do isolate "$i" on; done
  for i in "${INSTANCES[@]}"; do await "n$i to lose its leader" is_unready "$i"; done
  rm "$work/hold-shedlock"
  await "the release to time out" any_has_logged 'Probe unlocked'
  # A node keeps a write for a while until there is a leader, so a shorter outage would apply the release late.
  mark_logs
  for i in "${INSTANCES[@]}"; do await "n$i to fail to lock" has_logged "$i" 'LockException: Cannot write' 4; done
  for i in "${INSTANCES[@]}"; do isolate "$i" off; done
  for i in "${INSTANCES[@]}"; do await "n$i to be ready" is_ready "$i"; done
  check_progress has_run shedlock
  rm "$work/shedlock"
}
