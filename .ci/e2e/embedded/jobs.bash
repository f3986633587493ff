# shellcheck shell=bash
# Steers the jobs of ProbeJobs.java and checks their runs. Sourced, not run.
# shellcheck disable=SC2154 # The caller sets `work`.

marks=() # By instance: the length of its log when the current step began.

mark_logs() {
  local i
  for i in "${INSTANCES[@]}"; do marks[i]=$(wc -l <"$work/n$i.log"); done
}

since_mark() { tail -n "+$((marks[$1] + 1))" "$work/n$1.log"; }

# count_since_mark INSTANCE PATTERN
count_since_mark() { since_mark "$1" | grep -cP "$2" || true; }

# has_logged INSTANCE PATTERN [COUNT]
has_logged() { (($(count_since_mark "$1" "$2") >= ${3:-1})); }

# Prints "JOB SCHEDULED STARTED" for each run, in seconds since the epoch.
runs() { sed -n 's/.* Probe run //p' "$work"/n?.log; }

repeated_runs() { runs | awk '$1 != "report" && seen[$1, $2]++ { print $1, $2 }'; }

check_runs() {
  local found
  found=$(repeated_runs)
  [[ -z $found ]] || fail "a scheduled time ran twice: ${found//$'\n'/, }"
  found=$(runs | awk '$3 < $2')
  [[ -z $found ]] || fail "a run started before its scheduled time: $found"
}

check_shared_records() {
  local i
  for i in "${INSTANCES[@]}"; do grep -q 'Probe run' "$work/n$i.log" || fail "n$i never ran a job"; done
  ! grep 'malformed job record' "$work"/n?.log || fail "one version cannot read the other's job records"
}

has_report_since() { [[ -n $(runs | awk -v time="$1" '$1 == "report" && $2 >= time') ]]; }

# check_reports FROM TO: every fifth second in that period must have had its report.
check_reports() {
  local time
  await "a report for $2 or later" has_report_since "$2"
  for ((time = ($1 + 4) / 5 * 5; time <= $2; time += 5)); do
    grep -q " Probe run report $time " "$work"/n?.log || fail "an orderly handover lost the report for $time"
  done
}

# Sets $victim to the instance whose slow job waits for the file "hold".
is_holding() {
  local i
  for i in "${INSTANCES[@]}"; do has_logged "$i" 'Probe holding' && victim=$i && return; done
  return 1
}

# On a busy machine, a lease can expire before the handover.
was_deposed() { has_logged "$victim" 'Lost leadership.*\d: (?!the application is stopping)'; }

has_ticked_or_was_deposed() { has_logged "$victim" 'Probe run tick' "$1" || was_deposed; }

await_ticks() {
  await "$1 more ticks of n$victim" has_ticked_or_was_deposed $(($(count_since_mark "$victim" 'Probe run tick') + $1))
}

has_successor_ticked() {
  local i
  for i in "${INSTANCES[@]}"; do ((i != victim)) && has_logged "$i" 'Probe run tick' && return; done
  return 1
}

# Stops the leader during its slow job. Meanwhile, each follower's scheduler holds back a tick that the leader has run,
# and a report becomes due between the two leaders. Sets $victim, and leaves it stopped.
hand_over() {
  local i from
  mark_logs
  touch "$work/hold"
  await "the slow job" is_holding
  avoid "$victim"
  for i in "${INSTANCES[@]}"; do ((i == victim)) || touch "$work/block-n$i"; done
  for i in "${INSTANCES[@]}"; do ((i == victim)) || await "n$i to be blocked" has_logged "$i" 'Probe blocked'; done
  await_ticks 2

  touch "$work/linger"
  from=$(date +%s)
  signal "$victim" TERM
  await_ticks 3
  rm "$work/hold"
  await_exit
  rm "$work/linger"
  await_work "$victim"
  rm "$work"/block-n?
  await "a tick of the successor" has_successor_ticked

  if was_deposed; then
    echo "n$victim lost its lease before the handover, so the reports are not checked"
  else
    check_reports "$from" "$(sed -n 's/.* Probe missed //p' "$work/n$victim.log" | tail -n 1)"
    ((++orderly_handovers))
  fi
}
