# shellcheck shell=bash
# Sourced, not run. Unlike step.bash, it also works in scripts that .ci/run does not start.

fail() {
  echo "FAILED: $*" >&2
  exit 1
}
