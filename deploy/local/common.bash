# shellcheck shell=bash
# Shared variables and functions for the scripts in this directory. Sourced, not run.
# shellcheck disable=SC2034 # used by the scripts that source this file

ROOT=$(CDPATH='' cd -P "${BASH_SOURCE[0]%/*}/../.." && pwd)
JAR=$ROOT/kv-server/target/kv-server.jar

# shellcheck source=deploy/local/jvm.bash
source "$ROOT/deploy/local/jvm.bash"
# shellcheck source=deploy/local/archives.bash
source "$ROOT/deploy/local/archives.bash"

# Copies Maven's output from stdin to stdout, and prints one line per build stage on stderr.
report_build_progress() {
  local line stage module='' downloads=0 start=$SECONDS
  local goal='--- .* @ ([^ ]+) ---' compiling='Compiling ([0-9]+) source'
  while IFS= read -r line || [[ -n $line ]]; do
    printf '%s\n' "$line"
    stage=
    [[ ! $line =~ $goal ]] || module=${BASH_REMATCH[1]}
    if [[ $line =~ $compiling ]]; then
      stage="compiling $module (${BASH_REMATCH[1]} files)"
    elif [[ $line == *'(default-jar) @ '* ]]; then
      stage="packaging $module"
    elif [[ $line == *'Downloading from '* ]]; then
      downloads=$((downloads + 1))
      if ((downloads == 1)); then
        stage='downloading dependencies (Maven caches them for later builds)'
      elif ((downloads % 100 == 0)); then
        stage="still downloading ($downloads files so far)"
      fi
    fi
    [[ -z $stage ]] || printf '%4d s  %s\n' $((SECONDS - start)) "$stage" >&2
  done
}

# run_maven ARGUMENT...: runs Maven and reports its progress. Maven's own output is shown only if the build fails.
run_maven() {
  local output escape=$'\033'
  if ! output=$(set -o pipefail && cd "$ROOT" && mvn -B "$@" 2>&1 | report_build_progress); then
    # Debian's Maven prints escape codes even in batch mode.
    printf '%s\n' "$output" | LC_ALL=C sed "s/$escape\\[[0-9;]*m//g" >&2
    return 1
  fi
}

# Exits unless Maven and its Java are new enough. Maven's Java can be older than the one that find_java has selected. The quick
# build has no enforcer plugin, which is slower, and cannot run on Maven 3.8 to report the required version.
check_maven() {
  command -v mvn >/dev/null || die $EXIT_BUILD "$JAR is missing and Maven (mvn) is not installed to build it"
  local report maven='Apache Maven (([0-9]+)\.([0-9]+)[0-9.]*)' java='Java version: (([0-9]+)[0-9._]*)'
  # Runs outside the clone, because Java 8 rejects the options in .mvn/jvm.config. The build reports any other failure.
  report=$(cd / && mvn -B --version 2>&1) || true
  if [[ $report =~ $maven ]] && ((BASH_REMATCH[2] * 1000 + BASH_REMATCH[3] < 3010)); then
    die $EXIT_BUILD "$(command -v mvn) is Maven ${BASH_REMATCH[1]}; Balsa needs 3.10 or later"
  fi
  if [[ $report =~ $java ]] && ((BASH_REMATCH[2] < JAVA_MIN)); then
    die $EXIT_NO_JAVA "Maven runs on Java ${BASH_REMATCH[1]}; set JAVA_HOME to JDK $JAVA_MIN or later"
  fi
}

# Builds the executable jar without tests.
build_jar() {
  check_maven
  printf 'building %s\n' "${JAR#"$ROOT"/}" >&2
  run_maven -Dquick -pl kv-server/cli -am package || die $EXIT_BUILD "the build failed; see above"
  [[ -f $JAR ]] || die $EXIT_BUILD "the build did not produce $JAR"
  touch "$JAR" # Maven does not rewrite an unchanged jar, which would then always look stale.
}

# Succeeds if any of the jar's source files or POMs is newer than the jar.
jar_is_stale() {
  [[ -n $(find "$ROOT/pom.xml" "$ROOT"/kv-{client,server,server/cli}/{pom.xml,src/main} "$ROOT/kv-server/cli/src/build" \
    "$ROOT"/kv-server/etcd-proto/{pom.xml,src} -newer "$JAR" -type f -print) ]]
}
