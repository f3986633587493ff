# shellcheck shell=bash
# Runs kube-apiserver on spare_port, and kubectl against it. Sourced, not run.
# shellcheck source=.ci/e2e/etcd-programs/common.bash
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/common.bash"

api_server='' watch_cache=true

k() { kubectl --kubeconfig "$work/config" --cache-dir "$work/cache" --request-timeout 60s "$@"; }

create() { k create --validate=false -f -; }

write_credentials() {
  local token
  token=$(openssl rand -hex 16)
  openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=trial -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key.pem" -out "$work/cert.pem" 2>/dev/null
  echo "$token,trial,trial,system:masters" >"$work/tokens"
  cat >"$work/config" <<END
apiVersion: v1
kind: Config
current-context: trial
clusters: [{name: trial, cluster: {server: "https://127.0.0.1:$spare_port", certificate-authority: "$work/cert.pem"}}]
users: [{name: trial, user: {token: "$token"}}]
contexts: [{name: trial, context: {cluster: trial, user: trial, namespace: trial}}]
END
}

is_ready_or_exited() { k get --raw /readyz || ! kill -0 "$api_server"; }

# start_api_server COMPACTION_INTERVAL [ETCD_URLS]: uses Balsa by default.
start_api_server() {
  kube-apiserver --etcd-servers "${2:-$(etcd_urls http)}" --etcd-compaction-interval "$1" \
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$spare_port" --endpoint-reconciler-type none \
    --tls-cert-file "$work/cert.pem" --tls-private-key-file "$work/key.pem" --cert-dir "$work" \
    --token-auth-file "$work/tokens" --authorization-mode RBAC --service-account-issuer "https://127.0.0.1:$spare_port" \
    --service-account-key-file "$work/key.pem" --service-account-signing-key-file "$work/key.pem" \
    --watch-cache="$watch_cache" --event-ttl 20s >>"$work/api-server.log" 2>&1 &
  api_server=$!
  await is_ready_or_exited
  kill -0 "$api_server" || fail "kube-apiserver exited"
}

has_pods() { k get --raw /api/v1/namespaces/trial/pods | jq -e ".items | length == $1"; }
