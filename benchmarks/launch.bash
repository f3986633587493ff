# shellcheck shell=bash
# The launcher behind the commands in this directory. Sourced, not run.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=deploy/local/jvm.bash
source "$ROOT/deploy/local/jvm.bash" # For collector_flag.

# launch JVM_FLAG... CLASS ARGUMENT...: runs a main class of the benchmarks jar.
launch() {
  local jar=$ROOT/benchmarks/target/benchmarks.jar
  if [[ ! -f $jar ]]; then
    echo "$jar does not exist; build it with: mvn -B -q package -DskipTests" >&2
    exit "${EXIT_NOT_BUILT:-1}"
  fi
  exec java -cp "$jar" "$@"
}

# launch_with_servers 'JVM_FLAGS' CLASS ARGUMENT...: the same for a benchmark that starts servers. It runs in the
# repository root, and the servers get the JVM flags of deploy/local/cluster, which BALSA_JAVA_OPTS overrides.
launch_with_servers() {
  local flags server_flags
  read -ra flags <<<"$1"
  # ETCD_HOME is a directory with etcd and etcdctl. It is not passed on, because etcd reads ETCD_* as settings.
  [[ -z ${ETCD_HOME:-} ]] || PATH=$(cd "$ETCD_HOME" && pwd):$PATH
  unset ETCD_HOME
  cd "$ROOT"
  # The flags are split at spaces, so the path of the class archive must not include that of the checkout.
  server_flags=$(ARCHIVES=kv-server/target deploy/local/cluster jvm-flags)
  launch "${flags[@]}" "$2" --balsa-java-opts "$server_flags" "${@:3}"
}
