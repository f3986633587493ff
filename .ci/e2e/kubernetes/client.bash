# shellcheck shell=bash
# Runs Client.java in a pod, and judges operations by its output. Sourced after release.bash.

checked_lines=0

start_client() {
  kubectl create -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  nodeName: node0
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: $IMAGE
      command: [java, -XX:TieredStopAtLevel=1, -XX:+UseSerialGC, -cp, "/client:/client/client.jar", Client]
      resources: {requests: {cpu: 300m}}
      volumeMounts: [{name: client, mountPath: /client}, {name: tls, mountPath: /tls}, {name: operator, mountPath: /operator}]
  volumes:
    - {name: client, hostPath: {path: $WORK/client}}
    - {name: tls, secret: {secretName: balsa-tls, optional: true}}
    - {name: operator, secret: {secretName: balsa-operator, optional: true}}
END
  await 120 "the client's first write" client_saw 1
}

last_write() { kubectl logs client | awk '$1 == "wrote" { value = $2 } END { print value }'; }

client_saw() { kubectl logs client >client.log && grep -qx "saw $1" client.log; }

# undisturbed WHAT COMMAND…: runs the command, after which the client must still write and watch, and report no violation.
undisturbed() {
  local written
  announce "$1"
  "${@:2}"
  written=$(last_write)
  await 60 "the client's next writes and events" client_saw $((written + 5))
  tail -n "+$((checked_lines + 1))" client.log |
    awk '$1 == "wrote" { n++; if ($3 > most) most = $3 } END { print "  " n " writes; the slowest took " most " ms" }'
  checked_lines=$(wc -l <client.log)
  ! grep '^violation' client.log || fail "the client was disturbed by: $1"
}
