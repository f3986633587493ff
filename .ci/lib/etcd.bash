# shellcheck shell=bash
# Provides the real etcd, the reference for Balsa's etcd port. Source it after step.bash.

ETCD_VERSION=3.5.30
# The Debian release that has this version, or a later 3.5. Its etcd packages also run on Debian 12.
ETCD_DEBIAN_SUITE=forky

# download_etcd DIR: extracts etcd and etcdctl into DIR. It uses this machine's Debian mirror, but separate package lists, so
# it changes nothing in the system.
download_etcd() (
  work=$(mktemp -d) || exit
  trap 'rm -rf "$work"' EXIT
  # shellcheck disable=SC2016 # apt-get expands the field.
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Identifier: Packages' | grep -m 1 '/debian/$') ||
    fail "no Debian mirror among the apt sources"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $ETCD_DEBIAN_SUITE main" >"$work/sources.list"
  mkdir -p "$work/lists/partial" "$work/cache" "$1" || exit
  options=(-qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
  apt-get "${options[@]}" update || exit
  (cd "$work" && apt-get "${options[@]}" download etcd-server etcd-client) || exit
  for package in "$work"/*.deb; do
    dpkg -x "$package" "$work/root" || exit
  done
  cp "$work"/root/usr/bin/{etcdctl,etcd} "$1"
)

# need_etcd: sets ETCD and ETCDCTL to the two programs, and downloads them if needed. Other steps use other versions of etcd,
# so PATH is left alone. ETCD_HOME overrides the directory. The variables are not exported: etcd reads ETCD_* as settings.
# shellcheck disable=SC2034 # The steps use these variables.
need_etcd() {
  local home=${ETCD_HOME:-$PWD/target/ci/tools/etcd-$ETCD_VERSION}
  ETCD=$home/etcd
  ETCDCTL=$home/etcdctl
  if [[ ! -x $ETCD ]]; then
    echo "installing etcd $ETCD_VERSION"
    retry download_etcd "$home" || fail "cannot download etcd from Debian $ETCD_DEBIAN_SUITE"
  fi
  [[ $("$ETCD" --version) =~ ^'etcd Version: 3.5.'([0-9]+) && ${BASH_REMATCH[1]} -ge ${ETCD_VERSION##*.} ]] ||
    fail "$ETCD is not version $ETCD_VERSION or a later 3.5"
}
