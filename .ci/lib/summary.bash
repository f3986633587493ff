# shellcheck shell=bash
# Prints the summary of a run. Sourced by runner.bash.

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

# Adds the steps that did not pass to the caller's `failed`.
print_times() {
  local name code seconds outcome
  printf '\n== Time per step\n'
  for name; do
    outcome=interrupted seconds=-
    if [[ -f $CI_RESULTS/$name.result ]]; then
      read -r code seconds <"$CI_RESULTS/$name.result"
      outcome=passed
      ((code == 0)) || outcome="FAILED with exit code $code"
    fi
    [[ $outcome == passed ]] || failed+=("$name")
    printf '%7s s  %-20s %s\n' "$seconds" "$name" "$outcome"
  done
  [[ ! -f $CI_RESULTS/not-run ]] || echo "Not run: $(xargs <"$CI_RESULTS/not-run")"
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

# Adds the unlisted skips to the caller's `causes`.
print_skips() {
  local name skip reason found=
  printf '\n== Skips\n'
  for name; do
    while IFS= read -r skip; do
      found=yes
      if reason=$(allowed_because "$skip"); then
        printf '%s\n    allowed: %s\n' "$skip" "$reason"
      else
        printf '%s\n    NOT ALLOWED\n' "$skip"
        causes+=("skip not in .ci/allowed-skips: $skip")
      fi
    done < <(plain_log "$name" | sed -n "s/^SKIPPED: /$name: /p" | sort -u)
  done
  [[ -n $found ]] || echo "none"
}

# summarize RUNNER_EXIT_CODE: fails if the run failed. The causes come last.
summarize() {
  local name started cause failed=() causes=()
  mapfile -t started <"$CI_RESULTS/started"
  (($1 == 0)) || causes+=("the run was interrupted (exit code $1)")
  print_slowest_classes
  print_maven_results "${started[@]}"
  print_times "${started[@]}"
  print_skips "${started[@]}"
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
