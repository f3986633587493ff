# shellcheck shell=bash
# Functions for the steps, which .ci/run starts in the repository's root. Sourced, not run.
# A step, or any program it runs, reports a skipped check by printing a line that starts with "SKIPPED: ".
# shellcheck disable=SC2034 # The steps use these variables.
set -Eeuo pipefail
source .ci/lib/fail.bash

: "${CI_RESULTS:?start steps with .ci/run STEP}"
STEP=${0##*/}
JAR=kv-server/target/kv-server.jar
PATH=$PATH:/usr/sbin:/sbin

# For short-lived JVMs, in which the optimizing compiler costs more CPU time than it saves.
SHORT_RUN_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

trap '((BASH_SUBSHELL > 0)) || echo "FAILED: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR

skip() { echo "SKIPPED: $*"; }

# Whether the step was started with .ci/run --long.
is_long() { [[ $CI_SET == long ]]; }

# retry COMMAND...: for downloads only, never for tests.
retry() { "$@" || { sleep 5 && "$@"; } || { sleep 30 && "$@"; }; }

# Installs Debian packages without starting their services.
apt_install() (
  policy=/usr/sbin/policy-rc.d
  if [[ ! -e $policy ]]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  [[ -e $CI_RESULTS/apt-updated ]] || apt-get update -qq || exit
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" && touch "$CI_RESULTS/apt-updated"
)

# need COMMAND [PACKAGE...]: installs the Debian packages (default: COMMAND) if the command is missing.
need() {
  ! command -v "$1" >/dev/null || return 0
  (($# == 1)) || shift
  install_packages "$@"
}

# need_python MODULE PACKAGE: the same for a module of Debian's Python.
need_python() { /usr/bin/python3 -c "import $1" 2>/dev/null || install_packages "$2"; }

install_packages() {
  ((EUID == 0)) || fail "missing Debian packages; run as root: apt-get install $*"
  echo "installing $*"
  retry apt_install "$@" >/dev/null || fail "cannot install the Debian packages $*"
}

# conda_install DIRECTORY PACKAGE...
conda_install() {
  echo "installing ${*:2}"
  command -v micromamba >/dev/null || fail "micromamba is missing"
  retry micromamba create -y -q -p "$1" -c conda-forge --override-channels "${@:2}" || fail "cannot install ${*:2} from conda-forge"
}

# need_conda COMMAND [PACKAGE]: like need, for conda-forge.
need_conda() {
  local prefix=$PWD/target/ci/tools/${2:-$1}
  PATH=$PATH:$prefix/bin # Last, so that it hides no system program.
  command -v "$1" >/dev/null || conda_install "$prefix" "${2:-$1}"
}

need_kubernetes() {
  need jq
  need openssl
  need_conda kube-apiserver kubernetes-server
  # Not the machine's own kubectl, which may be of another version or a cloud vendor's wrapper. Both programs are in this package.
  need_conda kubectl-convert kubernetes-client
  PATH=$(dirname "$(command -v kubectl-convert)"):$PATH
}

need_root() { ((EUID == 0)) || fail "this step needs root"; }

# Without these, some JUnit tests are skipped.
need_test_tools() {
  need curl
  need openssl
  need strace
  need_python json python3
  need cc build-essential
}

need_fault_tools() {
  need ip iproute2
  need strace
  need mkfs.ext4 e2fsprogs
  need losetup mount
  need fsfreeze util-linux
  need perl perl-base
}

need_dashboard_tools() {
  local installed=kv-server/ui/node_modules/.package-lock.json
  if [[ kv-server/ui/package-lock.json -nt $installed ]]; then
    retry npm --prefix kv-server/ui ci --ignore-scripts --no-audit --no-fund --loglevel=error || fail "npm ci"
    touch "$installed"
  fi
}

# Prints the hash of the working tree, including uncommitted changes and new files.
tree_hash() (
  export GIT_INDEX_FILE=$CI_RESULTS/index
  git read-tree HEAD && git add --all && git write-tree
)

# Builds all modules, once per tree.
need_build() {
  need curl
  [[ $(cat target/ci/built 2>/dev/null) != "$(tree_hash)" || ! -e $JAR ]] || return 0
  echo "building"
  rm -f target/ci/built
  mvn -B -q -DskipTests package || fail "cannot build"
  record_build
}

record_build() { tree_hash >target/ci/built; }

need_harness() {
  need_fault_tools
  need cc build-essential
  need_build
}

# isolated COMMAND...: as root, runs the command in a new network namespace.
isolated() {
  local prefix=()
  ((EUID != 0)) || prefix=(unshare --net bash -c 'ip link set lo up && exec "$@"' -)
  "${prefix[@]}" "$@" || fail "$*"
}

jepsen() { JEPSEN_JAVA_OPTS=$SHORT_RUN_JAVA_OPTS isolated jepsen/run "$@" --seed "$CI_SEED"; }

# maven ARGUMENT...: runs tests, then reads their reports before a later run can overwrite them.
maven() {
  local start=$CI_RESULTS/$STEP.maven-start code=0 reports
  touch "$start"
  mvn -B "$@" || code=$?
  mapfile -t reports < <(find . -regextype posix-extended -regex '.*/target/(surefire|failsafe)-reports.*/TEST-[^/]*\.xml' -newer "$start")
  java -XX:TieredStopAtLevel=1 .ci/lib/TestReports.java "$STEP" "$CI_RESULTS/test-classes" "${reports[@]}" ||
    fail "cannot read the test reports of: mvn -B $*"
  ((code == 0)) || fail "mvn -B $*"
  ((${#reports[@]} > 0)) || fail "no test ran in: mvn -B $*"
}

# maven_on_build ARGUMENT...: the same with the existing classes, which Maven would otherwise recompile.
maven_on_build() {
  need_build
  maven -Dmaven.compiler.useIncrementalCompilation=false "$@"
}

# maven_tests CLASSES ARGUMENT...: runs the selected test classes, whatever their tier.
# Maven would silently ignore a pattern whose classes were renamed or moved.
maven_tests() {
  local patterns pattern
  IFS=, read -ra patterns <<<"$1"
  for pattern in "${patterns[@]}"; do
    [[ -n $(git ls-files ":(glob)**/${pattern#!}.java") ]] || fail "no test class matches $pattern"
  done
  maven_on_build -Pfull -Dsurefire.failIfNoSpecifiedTests=false -Dtest="$1" "${@:2}"
}
