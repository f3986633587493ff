# shellcheck shell=bash
# A Kubernetes API server without nodes. Sourced, not run.

for command in helm kubectl kube-apiserver etcd; do
  command -v "$command" >/dev/null || {
    echo "SKIPPED: Kubernetes: $command is not installed"
    exit 0
  }
done
cd "$(mktemp -d -p "$WORK")" || exit
export KUBECONFIG=$PWD/kubeconfig KUBECACHEDIR=$PWD/cache

start_api_server() {
  openssl genrsa -out key 2048 2>/dev/null
  echo 'admin,admin,1,system:masters' >tokens
  etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --secure-port=443 --advertise-address=127.0.0.1 --cert-dir=api \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=key --service-account-signing-key-file=key \
    --token-auth-file=tokens --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 >api.log 2>&1 &
  cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin}}]
users: [{name: admin, user: {token: admin}}]
clusters:
  - name: test
    cluster: {server: "https://127.0.0.1", tls-server-name: kubernetes.default.svc, certificate-authority: api/apiserver.crt}
END
  await 300 "an API server" curl -sfk -H 'Authorization: Bearer admin' https://127.0.0.1/readyz
  await 60 "the default namespace" k create serviceaccount default # A pod needs it, and no controller creates it here.
}

k() { command kubectl "$@"; }

# extract_released_chart DIRECTORY: writes the chart of the last release.
extract_released_chart() { git -C "$DEPLOY/.." archive --prefix "$1/" 032aaaaa:deploy/helm | tar -x; }
