# shellcheck shell=bash
# Shared functions for a server in a StatefulSet: its identity, the desired replica count and the cluster membership.
# Pod balsa-0 runs server n1. Sourced, not run.
# shellcheck disable=SC2034 # used by those that source it

POD_NAME=${POD_NAME:?must be set to the pod name, such as balsa-0}
POD_NAMESPACE=${POD_NAMESPACE:?must be set to the namespace of the pod}
SET=${POD_NAME%-*}
NUMBER=$((${POD_NAME##*-} + 1))
VOLUME=/var/lib/balsa
# Marks on the volume: the data is of a server that was removed; and, once it is deleted, what comes in its place joins a cluster.
LEFT=$VOLUME/left
JOINS=$VOLUME/joins
export BALSA_SERVER_RAFT=${BALSA_SERVER_RAFT:-0.0.0.0:9081}
RAFT_PORT=${BALSA_SERVER_RAFT##*:}
HTTP_PORT=${BALSA_SERVER_HTTP##*:}
SCHEME=http
# While a cluster changes to TLS, some servers speak plain text only, and the others both.
[[ -z ${BALSA_SERVER_TLS_CERT:-} || ${BALSA_SERVER_TLS_OPTIONAL:-} == @(true|yes|on) ]] || SCHEME=https

say() { printf 'members: %s\n' "$*" >&2; }

# host NUMBER: a name that stays, whatever address the pod gets.
host() { echo "$SET-$(($1 - 1)).$SET-servers.$POD_NAMESPACE.svc"; }

# kubernetes METHOD PATH [CURL-OPTION…]: a request as this pod's service account, whose token no list of processes shows.
kubernetes() {
  local account=/var/run/secrets/kubernetes.io/serviceaccount
  curl -sSf --noproxy '*' --max-time 10 --cacert "$account/ca.crt" \
    -H "@"<(printf 'Authorization: Bearer %s' "$(<"$account/token")") \
    -X "$1" "https://kubernetes.default.svc$2" "${@:3}"
}

# How many servers there shall be.
wanted() {
  kubernetes GET "/apis/apps/v1/namespaces/$POD_NAMESPACE/statefulsets/$SET/scale" | jq -er '.spec.replicas // 0'
}

# Prints the pods' shared ConfigMap. Its keys are founders (the initial cluster size), begun (set once the cluster exists) and
# stopping (the pod whose turn it is to stop, and a random number).
read_record() { kubernetes GET "/api/v1/namespaces/$POD_NAMESPACE/configmaps/$SET-record"; }

# write_record KEY VALUE [VERSION]: refused if the record is at another version.
write_record() {
  jq -n --arg key "$1" --arg value "$2" --arg version "${3:-}" \
    '{data: {($key): $value}} + if $version == "" then {} else {metadata: {resourceVersion: $version}} end' |
    kubernetes PATCH "/api/v1/namespaces/$POD_NAMESPACE/configmaps/$SET-record" -o /dev/null \
      -H 'Content-Type: application/merge-patch+json' --data-binary @-
}

# balsa_api METHOD URL [CURL-OPTION…]: a request to a server, as the operator where access is limited.
balsa_api() {
  local options=(-sS --noproxy '*' --max-time 10 -X "$1")
  # DNS may still have this pod's previous address.
  options+=(--resolve "$(host "$NUMBER"):$HTTP_PORT:127.0.0.1")
  [[ -z ${BALSA_SERVER_TLS_CA:-} ]] || options+=(--cacert "$BALSA_SERVER_TLS_CA")
  [[ -z ${BALSA_CERT:-} ]] || options+=(--cert "$BALSA_CERT" --key "${BALSA_KEY:-$BALSA_CERT}")
  if [[ -n ${BALSA_SERVER_OPERATOR_TOKEN:-} ]]; then
    curl "${options[@]}" -H "@"<(printf 'Authorization: Bearer %s' "$(<"$BALSA_SERVER_OPERATOR_TOKEN")") "${@:2}"
  else
    curl "${options[@]}" "${@:2}"
  fi
}

url() { echo "$SCHEME://$(host "$1"):$HTTP_PORT"; }

# The members as the server NUMBER knows them.
members_at() { balsa_api GET "$(url "$1")/v1/cluster" -f 2>/dev/null; }

# lists NUMBER: whether the members on standard input include that server.
lists() { jq -e --arg id "n$1" 'any(.members[]; .id == $id)' >/dev/null; }

# was_removed: whether the cluster has let this server go. Only its leader can tell, and only once that is committed and a read has
# shown that it still leads: what follows is that data gets deleted.
was_removed() {
  local number leader cluster revision committed
  for number in $(seq "$(wanted)"); do
    ((number != NUMBER)) || continue
    leader=$(members_at "$number" | jq -er .leaderUrl) || continue
    cluster=$(balsa_api GET "$leader/v1/cluster" -f) || continue
    revision=$(jq -er 'select(any(.members[]; .isLeader)) | .membershipRevision' <<<"$cluster") || continue
    committed=$(balsa_api GET "$leader/v1/status" -f | jq -er 'select(.role == "leader") | .commitIndex') || continue
    ((committed >= revision)) || return 1
    [[ $(balsa_api GET "$leader/v1/kv/members" -o /dev/null -w '%{http_code}') == @(200|404) ]] || return 1
    ! lists "$NUMBER" <<<"$cluster"
    return
  done
  return 1
}
