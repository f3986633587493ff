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

current_commit() { git describe --always --dirty --exclude '*'; }

print_results() {
  local name outcome
  printf '\n== Results at %s, with CI_SEED=%s\n' "$commit" "$CI_SEED"
  for name in "${planned[@]}"; do
    outcome='not run'
    [[ " ${started[*]} " != *" $name "* ]] || outcome=passed
    [[ " ${failed[*]} " != *" $name "* ]] || outcome=FAILED
    printf '%7s s  %-18s %s\n' "${seconds[$name]:--}" "$name" "$outcome"
  done
}

print_repeat_command() {
  local command=.ci/run
  [[ $CI_SET != long ]] || command+=' --long'
  [[ $CI_SET != long && $CI_SEED == 1 ]] || command="CI_SEED=$CI_SEED $command"
  echo "Repeat only the failed steps with: $command ${failed[*]}"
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
  [[ $CI_SET != release || $(current_commit) == "$commit" ]] || causes+=("the checkout changed from $commit to $(current_commit)")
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
  ((${#failed[@]} == 0)) || print_repeat_command
  if ((${#causes[@]} > 0)); then
    echo "CI FAILED after $SECONDS s:"
    printf '  %s\n' "${causes[@]}"
    return 1
  fi
  echo "CI passed in $SECONDS s"
}
