# shellcheck shell=bash
# Operates and inspects the release `balsa`. Sourced by each test, which then runs in a new directory.
# shellcheck disable=SC2034 # The tests use these variables.

# shellcheck source=.ci/e2e/kubernetes/nodes.bash
source "$DEPLOY/../.ci/e2e/kubernetes/nodes.bash"
# shellcheck source=.ci/e2e/runbooks/page.bash
source "$DEPLOY/../.ci/e2e/runbooks/page.bash"

PAGE=$DEPLOY/../docs/operating/runbooks/helm.md
IMAGE=$(sed -n 's/^image: //p' "$DEPLOY/helm/values.yaml")
SERVERS=app.kubernetes.io/name=balsa

cd "$(mktemp -d -p "$WORK")" || exit
ln -s "$DEPLOY" deploy
mkdir cli
tar -xzf "$DEPLOY"/package/target/balsa-*.tar.gz -C cli --strip-components=1
PATH=$PWD/cli/bin:$PATH

describe_failure() {
  kubectl get nodes,pods,pvc -o wide
  kubectl events | tail -n 20
  kubectl logs -l "$SERVERS" --prefix --tail 30
  kubectl logs client --timestamps | grep -vE ' (saw|wrote) ' | tail -n 20
}
trap '(($? == 0)) || describe_failure >&2 || true' EXIT

announce() { echo "== ${0##*/}: $1 ($SECONDS s)"; }

# Executes a block of the runbook.
execute() { IMAGE=$IMAGE timeout 600 bash -euo pipefail -c "$1" || fail "a block of the runbook: $1"; }

# ask ORDINAL PATH [CURL-OPTION…]: sends a request to that pod's server, as the operator.
ask() {
  # shellcheck disable=SC2016 # For the inner shell.
  kubectl exec "balsa-$1" -- bash -c 'source /opt/balsa/lib/members/common.bash
    balsa_api GET "$(url "$NUMBER")$1" -f --location-trusted "${@:2}"' - "${@:2}"
}

has() { [[ $(ask "$1" "/v1/kv/$2?raw") == "$3" ]]; }
write() { ask "$1" "/v1/kv/$2?forward" -o /dev/null -X PUT --data-binary "$3"; }

# reports ORDINAL FILTER: whether that server's view of the cluster satisfies the jq filter.
reports() { [[ $(ask "$1" /v1/cluster | jq "$2") == true ]]; }

# Prints the ordinal of the leader's pod.
leader() { ask 0 /v1/cluster | jq -e '.leader[1:] | tonumber - 1'; }

pod_field() { kubectl get pod "balsa-$1" -o "jsonpath={$2}"; }

node_of() { pod_field "$1" .spec.nodeName; }

# signal ORDINAL SIGNAL: signals the server from outside its container.
signal() {
  on "$(node_of "$1")" ctr --namespace k8s.io task kill --signal "$2" "$(pod_field "$1" '.status.containerStatuses[0].containerID' | cut -d/ -f3)"
}

is_settled() {
  [[ $(kubectl get pods -l "$SERVERS" -o json |
    jq ".items | length == $1 and all(.status.containerStatuses[0].ready and .metadata.deletionTimestamp == null)") == true ]] || return
  (($1 == 0)) || reports 0 "(.members | length == $1 and all(.role == \"voter\")) and .currentFailureTolerance == .failureTolerance"
}

# settle COUNT [SECONDS]: waits for exactly that many ready pods, all of them working voters.
settle() { await "${2:-300}" "$1 servers" is_settled "$1"; }

# change_defaults SED-SCRIPT: edits a copy of values.yaml, which the runbook's commands then install.
change_defaults() {
  if [[ -L deploy ]]; then
    rm deploy
    mkdir deploy
    cp -r "$DEPLOY/helm" deploy
  fi
  sed -i -e "$1" deploy/helm/values.yaml
}

create_operator_secret() { openssl rand -hex 32 | kubectl create secret generic balsa-operator --from-file=token=/dev/stdin >/dev/null; }

# responds_anonymously PATH STATUS: whether balsa-1 gives that status to a request without a token from another pod.
responds_anonymously() {
  [[ $(kubectl exec balsa-0 -- curl -so /dev/null --max-time 10 -w '%{http_code}' "http://$(pod_field 1 .status.podIP):8081$1") == "$2" ]]
}

set_values() { helm upgrade balsa deploy/helm --reuse-values --set "$1" >/dev/null; }

scale() {
  set_values "replicas=$1"
  settle "$1"
}

# delete RESOURCE…: without waiting.
delete() { kubectl delete --wait=false "$@" >/dev/null; }

# replace RESOURCE…: deletes them, and waits until three servers work again.
replace() {
  delete "$@"
  settle 3
}

# await_rollout COUNT
await_rollout() {
  kubectl rollout status statefulset balsa --timeout 6m >/dev/null
  settle "$1"
}

# restart COUNT
restart() {
  kubectl rollout restart statefulset balsa >/dev/null
  await_rollout "$1"
}

uninstall() {
  announce "an uninstall is quick"
  helm uninstall balsa >/dev/null
  settle 0 60
}

# Leaves an empty namespace for the next test.
clean_up() {
  kubectl delete jobs,pods,pvc,secrets --all --timeout 2m >/dev/null
  announce passed
}
