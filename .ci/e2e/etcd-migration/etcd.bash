# shellcheck shell=bash
# Runs a real etcd as the source of an import. Source it after ../etcd-programs/common.bash. Needs etcd and etcdctl.
# shellcheck disable=SC2154 # common.bash sets the ports and directories.
etcd_process='' etcdctl_options=()

# start_etcd SCHEME [OPTION...]: sets source_url and target_url. Call start_cluster first.
start_etcd() {
  local peer=http://127.0.0.1:$((spare_port + 2))
  source_url=$1://127.0.0.1:$((spare_port + 1))
  target_url=http://127.0.0.1:$etcd_port
  export BALSA_ENDPOINTS=http://127.0.0.1:$http_port
  etcd --data-dir "$work/etcd" --listen-client-urls "$source_url" --advertise-client-urls "$source_url" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer" \
    "${@:2}" >"$work/etcd.log" 2>&1 &
  etcd_process=$!
  await on_etcd endpoint health
  await on_balsa endpoint health
}

stop_etcd() {
  kill_process "$etcd_process"
  etcd_process=''
}

on_etcd() { etcdctl --command-timeout 1m --dial-timeout 1m --endpoints "$source_url" "${etcdctl_options[@]}" "$@"; }

on_balsa() { etcdctl --command-timeout 1m --dial-timeout 1m --endpoints "$target_url" "$@"; }

balsa() { "$root/deploy/local/balsa" "$@" --timeout 1m; }

import_etcd() { balsa import "$source_url" --target "$target_url" "$@"; }

# post_to_etcd METHOD: sends each line of the input to the JSON gateway.
post_to_etcd() {
  jq -Rr --arg url "$source_url/v3/$1" '"next\nfail\nurl = \($url)\ndata = \(tojson)"' | tail -n +2 |
    curl --fail-early -sS --config - >/dev/null
}
