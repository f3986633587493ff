# shellcheck shell=bash
# Functions for the steps, which .ci/run starts in the repository's root. Sourced, not run.
# A step, or any program it runs, reports a skipped check by printing a line that starts with "SKIPPED: ".
# shellcheck disable=SC2034 # The steps use these variables.
set -Eeuo pipefail

: "${CI_RESULTS:?start steps with .ci/run STEP}"
STEP=${0##*/}
JAR=kv-server/target/kv-server.jar
JDK25=${JDK25:-/usr/lib/jvm/temurin-25-jdk-amd64}
PATH=$PATH:/usr/sbin:/sbin

# For short-lived JVMs, in which the optimizing compiler costs more CPU time than it saves.
SHORT_RUN_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

# Without this, Maven recompiles a module that depends on another module's classes, and deletes classes that the other lane uses.
REUSE_BUILD=(-Dmaven.compiler.useIncrementalCompilation=false)

trap '((BASH_SUBSHELL > 0)) || echo "FAILED: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

skip() { echo "SKIPPED: $*"; }

# retry COMMAND...: for downloads only, never for tests.
retry() { "$@" || { sleep 5 && "$@"; } || { sleep 30 && "$@"; }; }

# Installs Debian packages without starting their services. The lock serializes the two lanes.
apt_install() (
  policy=/usr/sbin/policy-rc.d
  flock 9
  if [[ ! -e $policy ]]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  [[ -e $CI_RESULTS/apt-updated ]] || apt-get update -qq || exit
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" 9>&- && touch "$CI_RESULTS/apt-updated"
) 9>"$CI_RESULTS/apt.lock"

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

# need_conda COMMAND [PACKAGE]: the same for conda-forge. Reports a skip and returns 1 if the package is unavailable.
need_conda() {
  local package=${2:-$1}
  local prefix=$PWD/target/ci/tools/$package
  PATH=$PATH:$prefix/bin # Last, so that it hides no system program.
  ! command -v "$1" >/dev/null || return 0
  if ! command -v micromamba >/dev/null; then
    skip "$1: not installed, and micromamba is missing"
    return 1
  fi
  echo "installing $package"
  if ! retry micromamba create -y -q -p "$prefix" -c conda-forge --override-channels "$package"; then
    skip "$1: cannot install $package from conda-forge"
    return 1
  fi
}

# Without these, some JUnit tests are skipped.
need_test_tools() {
  need curl
  need strace
  need node nodejs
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
  need node nodejs
  need npm
  if [[ kv-server/ui/package-lock.json -nt $installed ]]; then
    retry npm --prefix kv-server/ui ci --ignore-scripts --no-audit --no-fund --loglevel=error || fail "npm ci"
    touch "$installed"
  fi
}

# need_build MODULE OUTPUT [SOURCE...]: builds the module if its output is missing or older than a source file.
need_build() {
  [[ ! -e $2 || -n $(find pom.xml kv-{client,server,server/etcd-proto}/{pom.xml,src/main} "${@:3}" -type f -newer "$2" -print -quit) ]] || return 0
  echo "building $1"
  mvn -B -q -DskipTests -pl "$1" -am package || fail "cannot build $1"
  touch -c "$2"
}

need_server() {
  need curl
  need_build kv-server "$JAR"
}

need_packages() {
  local sources
  mapfile -t sources < <(git ls-files deploy docs README.md CHANGELOG.md)
  need_build deploy/package deploy/package/target/balsa.deb "${sources[@]}"
}

# library_jar MODULE ARTIFACT
library_jar() { echo "$1/target/$2-$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml).jar"; }

need_embedding_jars() {
  need_build kv-server/embedded "$(library_jar kv-server/embedded balsa-embedded)" kv-server/embedded/{pom.xml,src/main}
  need_build kv-client/spring-boot "$(library_jar kv-client/spring-boot balsa-spring-boot-starter)" \
    kv-client/{spring-boot,telemetry}/{pom.xml,src/main} kv-server/junit/{pom.xml,src/main}
}

# Maven does not rewrite an unchanged jar. Without this, need_embedding_jars could start a build in a lane.
mark_embedding_jars_built() { touch -c {kv-server/embedded,kv-client/spring-boot}/target/*.jar; }

# The test launchers rebuild the jar if a source is newer than these files, which Maven does not always rewrite. That must not
# happen while the other lane uses the jar.
mark_harness_built() {
  touch -c jepsen/target/lib kv-server/target/test-classes/io/balsa/{faults/Faults,compatibility/Compatibility}.class
}

# Builds the Jepsen suite and the fault tests in advance: Maven cannot download anything in a network namespace.
need_harness() {
  need_fault_tools
  need_build jepsen jepsen/target/lib jepsen/pom.xml kv-server/src
  mark_harness_built
}

# Reports a skip and returns 1 if JDK 25 is missing.
have_jdk25() {
  [[ ! -x $JDK25/bin/java ]] || return 0
  skip "JDK 25: not installed in $JDK25"
  return 1
}

# isolated COMMAND...: as root, runs the command in a new network namespace.
isolated() {
  local prefix=()
  ((EUID != 0)) || prefix=(unshare --net bash -c 'ip link set lo up && exec "$@"' -)
  "${prefix[@]}" "$@" || fail "$*"
}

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

# maven_tests CLASSES ARGUMENT...: runs the selected test classes, whatever their tier.
# CLASSES is None to run no unit tests. Maven would silently ignore a pattern whose classes were renamed or moved.
maven_tests() {
  local patterns pattern
  IFS=, read -ra patterns <<<"$1"
  for pattern in "${patterns[@]}"; do
    [[ $pattern == None || -n $(git ls-files ":(glob)**/${pattern#!}.java") ]] || fail "no test class matches $pattern"
  done
  maven "${REUSE_BUILD[@]}" -Pfull -Dsurefire.failIfNoSpecifiedTests=false -Dtest="$1" "${@:2}"
}
