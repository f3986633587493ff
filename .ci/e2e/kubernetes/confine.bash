# shellcheck shell=bash
# Keeps the test cluster from changing the machine. Sourced, not run.

CONTROLLERS=(cpu cpuacct cpuset memory devices freezer blkio pids)
UNSHARE=(unshare --mount --pid --uts --ipc --cgroup --fork --kill-child --mount-proc)
cgroups=()

own_cgroup() { echo "/sys/fs/cgroup/$1$(awk -F: -v name="$1" '$2 ~ "(^|,)" name "(,|$)" { print $3 }' /proc/self/cgroup)"; }

check_machine() {
  local controller cannot='Kubernetes cannot run on this machine'
  "${UNSHARE[@]}" --net true || fail "$cannot: it needs root, and permission to create namespaces"
  for controller in "${CONTROLLERS[@]}"; do
    [[ -w $(own_cgroup "$controller")/tasks ]] || fail "$cannot: it needs cgroup v1, with a writable $controller controller"
  done
  unshare --net test -e /proc/sys/net/bridge/bridge-nf-call-iptables || fail "$cannot: the kernel module br_netfilter is not loaded"
}

create_cgroup() {
  mkdir -p "$1"
  [[ $1 != /sys/fs/cgroup/cpuset/* ]] || cp "$1"/../cpuset.{cpus,mems} "$1"
}

# The new cgroups are below the caller's, whose limits therefore still apply.
create_cgroups() {
  local controller group
  for controller in "${CONTROLLERS[@]}"; do
    group=$(own_cgroup "$controller")/balsa-node-$$
    cgroups+=("$group")
    create_cgroup "$group"
  done
}

remove_cgroups() {
  local group
  for group in "${cgroups[@]}"; do
    [[ ! -d $group ]] || await 60 "the end of the processes in $group" find "$group" -depth -type d -delete
  done
}

# confined COMMAND…: runs the command in the cgroups and in new namespaces. It must first call hide_machine.
confined() {
  (
    for group in "${cgroups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
    exec "${UNSHARE[@]}" --net catatonit -- "$@"
  ) &
  wait $! # Unlike a foreground command, this lets a trap run immediately.
}

# hide_machine DIRECTORY: enters that new directory, and redirects into it what the container tools would write elsewhere.
hide_machine() {
  local controller path
  [[ $PPID == 1 && $(</proc/1/comm) == catatonit ]] || fail "only .ci/e2e/kubernetes/run may start $0"
  mkdir "$1"
  cd "$1" || exit
  export HOME=$1 TMPDIR=/var/tmp
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  for path in /run /dev/shm; do mount -t tmpfs tmpfs "$path"; done
  for path in /var/{cache,lib,log,tmp}; do
    mkdir -p ".$path"
    mount --bind ".$path" "$path"
  done
  # Only the caller's cgroups remain visible.
  umount --recursive /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for controller in "${CONTROLLERS[@]}"; do
    mkdir "/sys/fs/cgroup/$controller"
    mount -t cgroup -o "$(cut -d: -f2 /proc/self/cgroup | grep -w "$controller")" cgroup "/sys/fs/cgroup/$controller"
  done
  # Kernel settings become read-only, except those of the private network.
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  ip link set lo up
}
