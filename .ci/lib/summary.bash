# shellcheck shell=bash
# Prints the summary of a run. Sourced by runner.bash.
# shellcheck disable=SC2154 # runner.bash sets the variables.

# plain_log STEP: prints the log without the color codes that Maven emits even in batch mode.
plain_log() { sed 's/\x1b\[[0-9;]*m//g' "$CI_RESULTS/$1.log"; }

print_slowest_classes() {
  [[ -s $CI_RESULTS/test-classes ]] || return 0
  printf '\n== Slowest test classes\n'
  LC_ALL=C sort -rn "$CI_RESULTS/test-classes" | awk 'NR <= 30 { printf "%7s s  %s (%s)\n", $1, $2, $3 }'
}

# Prints each module's test totals and Maven's result.
print_maven_results() {
  local name lines
  for name; do
    lines=$(plain_log "$name" | grep -aE -e '^\[[A-Z]+\] Tests run: .*Skipped: [0-9]+$' -e '^Ran [0-9]+ tests' \
      -e '^The default tier took ' \
      -e '^\[INFO\] (BUILD |Total time|.* (SUCCESS|FAILURE) \[)' | grep -av 'Tests run: 0,') || continue
    printf '\n== Maven results: %s\n%s\n' "$name" "$lines"
  done
}

# last_result STEP: prints the outcome, duration and commit of its latest run.
last_result() { awk -v step="$1" 'BEGIN { last = "not-run 0 -" } $1 == step { last = $2 " " $3 " " $4 } END { print last }' "$ledger"; }

print_results() {
  local name outcome seconds commit total=0
  printf '\n== Last results, from %s (this run: CI_SEED=%s)\n' "$ledger" "$CI_SEED"
  for name in "${planned[@]}"; do
    read -r outcome seconds commit < <(last_result "$name")
    [[ $outcome == not-run || " ${started[*]} " == *" $name "* ]] || outcome+=" earlier"
    printf '%7s s  %-18s %s at %s\n' "$seconds" "$name" "$outcome" "$commit"
    # A step that fails and then passes without a change is flaky, which must not go unnoticed.
    [[ $outcome != passed* ]] || sed -n "s/^$name FAILED [0-9]* $commit /           It also failed at this commit; see /p" "$ledger"
    total=$((total + seconds))
  done
  printf '%7s s  in total\n' "$total"
}

# allowed_because "STEP: MESSAGE": prints the allowlist's reason, or fails if the skip is not listed.
allowed_because() {
  local line
  while IFS= read -r line; do
    # shellcheck disable=SC2053 # The entry is a pattern.
    if [[ $line == [^#]*' | '?* && $1 == ${line%% | *} ]]; then
      echo "${line#* | }"
      return 0
    fi
  done <.ci/allowed-skips
  return 1
}

# check_skips STEP: records its allowed skips for the summary, and fails on any other.
check_skips() {
  local skip reason code=0
  while IFS= read -r skip; do
    if reason=$(allowed_because "$skip"); then
      printf '%s\n    allowed: %s\n' "$skip" "$reason" >>"$CI_RESULTS/skips"
    else
      echo "FAILED: skip not in .ci/allowed-skips: $skip"
      code=1
    fi
  done < <(plain_log "$1" | sed -n "s/^SKIPPED: /$1: /p" | sort -u)
  return "$code"
}

# summarize RUNNER_EXIT_CODE: fails if the run failed. The causes come last.
summarize() {
  local name cause causes=()
  (($1 == 0)) || causes+=("the run was interrupted (exit code $1)")
  print_slowest_classes
  print_maven_results "${started[@]}"
  print_results
  [[ ! -e $CI_RESULTS/skips ]] || printf '\n== Skips\n%s\n' "$(<"$CI_RESULTS/skips")"
  for name in "${failed[@]}"; do
    printf '\n== End of %s\n' "${CI_RESULTS#"$PWD"/}/$name.log"
    plain_log "$name" | tail -n 40
    cause=$(plain_log "$name" | grep -aE '^(FAILED|INVALID|Unknown:|GOT AWAY|✖)' | tail -n 10 | cut -c 1-400 | sed 's/^/    /')
    causes+=("step $name did not pass${cause:+$'\n'$cause}")
  done
  echo
  [[ ! -s $CI_RESULTS/test-classes ]] || awk '{ tests += $4; failures += $5; errors += $6; skipped += $7 }
    END { printf "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d\n", tests, failures, errors, skipped }' "$CI_RESULTS/test-classes"
  if ((${#causes[@]} > 0)); then
    echo "CI FAILED after $SECONDS s:"
    printf '  %s\n' "${causes[@]}"
    return 1
  fi
  echo "CI passed in $SECONDS s"
}
