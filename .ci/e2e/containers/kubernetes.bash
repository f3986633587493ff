# shellcheck shell=bash
# A Kubernetes API server, and pods as containers. Sourced, not run.

for command in helm kubectl kube-apiserver etcd; do
  command -v "$command" >/dev/null || {
    echo "SKIPPED: Kubernetes: $command is not installed"
    exit 0
  }
done
cd "$(mktemp -d -p "$WORK")" || exit
account=$PWD/account
POD_USER=10001:10001
FS_GROUP=10001
export KUBECONFIG=$PWD/kubeconfig KUBECACHEDIR=$PWD/cache

start_api_server() {
  openssl genrsa -out key 2048 2>/dev/null
  echo 'admin,admin,1,system:masters' >tokens
  etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
  daemons=($!)
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --secure-port=443 --advertise-address=127.0.0.1 --cert-dir=api \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=key --service-account-signing-key-file=key \
    --token-auth-file=tokens --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 >api.log 2>&1 &
  daemons+=($!)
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

# extract_released_chart DIRECTORY: writes the chart of release 0.2.0.
extract_released_chart() { git -C "$DEPLOY/.." archive --prefix "$1/" 5b7b62d:deploy/helm | tar -x; }

# Defines the Prometheus Operator's resource types, without their schemas.
define_monitoring_resources() {
  jq -n '("ServiceMonitor", "PrometheusRule") | "\(ascii_downcase)s" as $plural |
    {apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: {name: "\($plural).monitoring.coreos.com"},
      spec: {group: "monitoring.coreos.com", scope: "Namespaced", names: {plural: $plural, kind: .},
        versions: [{name: "v1", served: true, storage: true,
          schema: {openAPIV3Schema: {type: "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}' | k create -f - >/dev/null
  await 60 "the resource types" k get servicemonitors,prometheusrules
}

# Creates the network and the service account token. The chart must be installed.
prepare_pods() {
  podman network create pods >/dev/null
  gateway=$(podman network inspect pods | jq -r '.[0].subnets[0].gateway')
  mkdir "$account"
  k create token balsa >"$account/token"
  cp api/apiserver.crt "$account/ca.crt"
  chmod -R a+rX "$account"
}

# start ORDINAL: as a kubelet would, with what the StatefulSet says.
start() {
  local pod=balsa-$1 variables=()
  mapfile -t variables < <(jq -r --arg pod "$pod" '.env[] | select(.value) |
    "--env=\(.name)=\(.value | gsub("\\$\\(POD_NAME\\)"; $pod) | gsub("\\$\\(POD_NAMESPACE\\)"; "default"))"' container.json)
  install -d -g "$FS_GROUP" -m 2770 "claims/data-$pod"
  podman run --detach --name "$pod" --hostname "$pod" --restart always --no-healthcheck --read-only --cap-drop ALL \
    --security-opt no-new-privileges --network pods --network-alias "$pod.balsa-servers.default.svc" \
    --add-host "kubernetes.default.svc:$gateway" --volume "$PWD/claims/data-$pod:/var/lib/balsa" \
    --volume "$account:/var/run/secrets/kubernetes.io/serviceaccount:ro" --volume "$PWD/run:/run/balsa:ro" \
    --user "$POD_USER" --group-add "$FS_GROUP" --env "POD_NAME=$pod" --env POD_NAMESPACE=default \
    "${variables[@]}" --entrypoint "$(jq -c .command container.json)" localhost/balsa >/dev/null
}

# end ORDINAL: in order, with what the StatefulSet wants done before.
end() {
  local command
  mapfile -t command < <(jq -r '.lifecycle.preStop.exec.command[]' container.json)
  timeout 90 podman exec "balsa-$1" "${command[@]}" || fail "balsa-$1 cannot leave"
  podman stop --time 30 "balsa-$1" >/dev/null
  podman rm "balsa-$1" >/dev/null
}

crash() { podman rm --force --time 0 "balsa-$1" >/dev/null; }
lose_volume() { rm -r "claims/data-balsa-$1"; }

# ask ORDINAL PATH [CURL-OPTION…]: a request from within that pod, as its variables have it.
ask() {
  # shellcheck disable=SC2016 # For the inner shell.
  podman exec "balsa-$1" bash -c 'curl -sf --location-trusted --max-time 10 ${BALSA_CACERT:+--cacert "$BALSA_CACERT"} \
    ${BALSA_CERT:+--cert "$BALSA_CERT" --key "$BALSA_KEY"} \
    ${BALSA_TOKEN_FILE:+-H "Authorization: Bearer $(<"$BALSA_TOKEN_FILE")"} "${@:2}" "$BALSA_ENDPOINTS$1"' - "${@:2}"
}

# are VOTERS [ORDINAL]: whether those are the members that count, and there are no others.
are() {
  [[ $(ask "${2:-0}" /v1/cluster |
    jq -r '[.members[] | .id + (if .role == "voter" then "" else "?" end)] | sort | join(" ")') == "$1" ]]
}
has() { [[ $(ask "$1" "/v1/kv/$2?raw") == "$3" ]]; }
write() { ask "$1" "/v1/kv/$2" -o /dev/null -X PUT --data-binary "$3"; }

# Frees the names and ports for the next test.
tear_down() {
  podman network rm --force --time 0 pods >/dev/null
  podman volume prune --force >/dev/null
  kill -KILL "${daemons[@]}"
  wait "${daemons[@]}" 2>/dev/null || true
}
