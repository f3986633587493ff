# shellcheck shell=bash
# Builds Balsa's image without a registry. Sourced, not run.

# bootstrap_system FILE: writes a Debian system that is as small as the official image, unless the file exists. Needs the network.
bootstrap_system() {
  [[ ! -s $1 ]] || return 0
  echo "== bootstrap the Debian base system"
  mmdebstrap --quiet --format=tar --variant=minbase --include=ca-certificates,curl,jq --dpkgopt='path-exclude=/usr/share/man/*' \
    --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/doc/*' bookworm "$1.new" && mv "$1.new" "$1"
}

# use_private_storage DIRECTORY: makes buildah and podman keep their images and networks there.
use_private_storage() {
  cat >"$1/containers.conf" <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "$1/networks"
END
  cat >"$1/storage.conf" <<END
[storage]
driver = "overlay"
graphroot = "$1/storage"
runroot = "$1/run"
END
  export CONTAINERS_CONF=$1/containers.conf CONTAINERS_STORAGE_CONF=$1/storage.conf
}

# build_base_images SYSTEM: builds localhost/system from that file, and localhost/jdk with this machine's JDK.
build_base_images() {
  local jdk container root
  jdk=$(dirname "$(dirname "$(readlink -f "$(command -v jlink)")")")
  container=$(buildah from scratch)
  buildah add --quiet "$container" "$1" /
  buildah commit --quiet --rm "$container" localhost/system
  container=$(buildah from localhost/system)
  root=$(buildah mount "$container")
  mkdir "$root/opt/jdk"
  # Without jmods, jlink copies from the JDK itself, and checks that it is complete.
  tar -C "$jdk" --dereference --ignore-failed-read --warning=none --exclude=src.zip -c . | tar -C "$root/opt/jdk" -x
  buildah config --env PATH=/opt/jdk/bin:/usr/bin:/bin "$container"
  buildah commit --quiet --rm "$container" localhost/jdk
} >/dev/null

# build_image DEPLOY: builds localhost/balsa from that directory of a built checkout.
build_image() {
  buildah build --quiet --isolation chroot --format docker --build-arg JDK=localhost/jdk --build-arg BASE=localhost/system \
    -t localhost/balsa -f "$1/container/Containerfile" "$1" >/dev/null
}
