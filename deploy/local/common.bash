# shellcheck shell=bash
# What the scripts in this folder share. Sourced, not run.
# shellcheck disable=SC2034 # used by those that source it

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
JAR=$ROOT/kv-server/target/kv-server.jar

# shellcheck source=deploy/local/jvm.bash
source "$ROOT/deploy/local/jvm.bash"
# shellcheck source=deploy/local/archives.bash
source "$ROOT/deploy/local/archives.bash"

# Exit codes, also in `cluster help`.
EXIT_FAILED=1
EXIT_USAGE=2
# 3, no usable Java: jvm.bash
EXIT_BUILD=4
EXIT_STATE=5

# Builds the executable jar; Maven's own words only when it fails.
build_jar() {
  command -v mvn >/dev/null || die $EXIT_BUILD "$JAR is missing and Maven (mvn) is not installed to build it"
  printf 'building %s (once; a minute or two)\n' "${JAR#"$ROOT"/}" >&2
  (cd "$ROOT" && mvn -B -q -DskipTests -pl kv-server -am package) >&2 || die $EXIT_BUILD "the build failed; see above"
  [[ -f $JAR ]] || die $EXIT_BUILD "the build did not make $JAR"
  touch "$JAR" # Maven leaves one that needs no change as it is: it would be stale each time.
}

# Whether any source is newer than the jar.
jar_is_stale() {
  [[ -n $(find "$ROOT/pom.xml" "$ROOT"/kv-{client,server}/pom.xml "$ROOT"/kv-{client,server}/src/main "$ROOT/kv-server/src/build" \
    -newer "$JAR" -type f -print) ]]
}
