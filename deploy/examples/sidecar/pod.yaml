# Traefik with its routes from the prefix config/traefik. Needs Kubernetes 1.29 or later, and the Helm release "balsa".
# The key `token` of the Secret traefik-token holds a token with the permissions read and watch on that prefix.
apiVersion: v1
kind: Pod
metadata:
  name: traefik
spec:
  securityContext:
    # Pulled files are readable only by their owner and group. This gives the volume and both containers one group.
    fsGroup: 2000
  initContainers:
    - name: pull
      image: balsa:0.11.0
      # Makes this a sidecar, which starts before the other containers and stops after them.
      restartPolicy: Always
      args: [pull, /config, --prefix, config/traefik, --watch]
      env:
        - {name: BALSA_ENDPOINTS, value: "http://balsa:8081"}
        - name: BALSA_TOKEN
          valueFrom: {secretKeyRef: {name: traefik-token, key: token, optional: true}}
      # The other containers wait for the first files.
      startupProbe:
        exec: {command: [test, -e, /config/..data]}
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: 300
      volumeMounts:
        - {name: config, mountPath: /config}
  containers:
    - name: traefik
      image: traefik:v3
      args: [--entrypoints.web.address=:8000, --providers.file.directory=/config]
      securityContext: {runAsUser: 65532, runAsGroup: 65532}
      volumeMounts:
        # Mount the whole volume. A subPath would stay at one version.
        - {name: config, mountPath: /config, readOnly: true}
  volumes:
    - {name: config, emptyDir: {}}
