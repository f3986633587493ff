# shellcheck shell=bash
# Provides the real etcd, the reference for Balsa's etcd port. Source it after step.bash.
source .ci/lib/debian.bash

# The first of these Debian releases that has an etcd 3.5 is used; conda-forge has none. Debian 14 has 3.5.30, which Balsa imitates,
# but is still in testing and may move to 3.6. Debian 13 keeps 3.5.16. The packages of both also run on Debian 12.
ETCD_DEBIAN_SUITES=(forky trixie)

is_etcd_3_5() { [[ $("$1" --version 2>/dev/null) == 'etcd Version: 3.5.'* ]]; }

# download_etcd DIR: puts etcd and etcdctl into DIR.
download_etcd() (
  root=$(mktemp -d) || exit
  trap 'rm -rf "$root"' EXIT
  for suite in "${ETCD_DEBIAN_SUITES[@]}"; do
    if retry unpack_debian "$root" "$suite" "$(dpkg --print-architecture)" etcd-server etcd-client && is_etcd_3_5 "$root/usr/bin/etcd"; then
      mkdir -p "$1" && cp "$root"/usr/bin/{etcdctl,etcd} "$1"
      exit
    fi
    echo "Debian $suite has no usable etcd 3.5"
  done
  exit 1
)

# need_etcd: sets ETCD and ETCDCTL to the two programs, and downloads them if needed. Other steps use other versions of etcd,
# so PATH is left alone. ETCD_HOME overrides the directory. The variables are not exported: etcd reads ETCD_* as settings.
# shellcheck disable=SC2034 # The steps use these variables.
need_etcd() {
  local home=${ETCD_HOME:-$PWD/target/ci/tools/etcd-3.5}
  ETCD=$home/etcd
  ETCDCTL=$home/etcdctl
  if [[ ! -x $ETCD ]]; then
    echo "installing etcd 3.5"
    download_etcd "$home" || fail "cannot download etcd 3.5"
  fi
  is_etcd_3_5 "$ETCD" || fail "$ETCD is not version 3.5"
  "$ETCD" --version | sed -n 1p
}
