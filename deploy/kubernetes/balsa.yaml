# Made by deploy/kubernetes/render from the chart in deploy/helm: change that one.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: balsa
      app.kubernetes.io/instance: balsa
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - ports:
        - port: raft
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: balsa
              app.kubernetes.io/instance: balsa

---
# Nodes are emptied one server at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
      app.kubernetes.io/instance: balsa
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
---
# How the cluster began. The servers write it; without it, a server with a new volume could begin a second cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa-record
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
---
# A server asks how many there shall be, and keeps that record. It may do nothing else.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [balsa]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [balsa-record]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: balsa
subjects:
  - kind: ServiceAccount
    name: balsa
    namespace: default

---
# For clients: any server that is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
spec:
  selector:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
  ports:
    - {name: http, port: 8081, targetPort: http}
---
# Gives each server a name that stays. They must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-servers
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
    app.kubernetes.io/component: servers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
  ports:
    - {name: http, port: 8081, targetPort: http}
    - {name: raft, port: 9081, targetPort: raft}

---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  namespace: default
  labels:
    app.kubernetes.io/name: balsa
    app.kubernetes.io/instance: balsa
spec:
  replicas: 3
  serviceName: balsa-servers
  # All at once, since the first is ready only when it has found others. Upgrades still go one by one.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
      app.kubernetes.io/instance: balsa
  template:
    metadata:
      labels:
        app.kubernetes.io/name: balsa
        app.kubernetes.io/instance: balsa
    spec:
      serviceAccountName: balsa
      # Variables for each service of the namespace would be noise.
      enableServiceLinks: false
      # A pod waits until its server is removed after a scale-down, or while the majority depends on it.
      terminationGracePeriodSeconds: 600
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: balsa
                    app.kubernetes.io/instance: balsa
      containers:
        - name: balsa
          image: "balsa:0.1.0"
          imagePullPolicy: IfNotPresent
          command: [/opt/balsa/lib/members/run]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: BALSA_SERVER_CLUSTER_ID
              value: balsa
            # For `balsa …` in this container.
            - name: BALSA_ENDPOINTS
              value: http://$(POD_NAME).balsa-servers.$(POD_NAMESPACE).svc:8081
          ports:
            - {name: http, containerPort: 8081}
            - {name: raft, containerPort: 9081}
          # A large store is checked before the server answers.
          startupProbe:
            httpGet: {path: /livez, port: http, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          # Not whether there is a leader: restarts would not bring one, and could end the last servers that have the data.
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command: [/opt/balsa/lib/members/leave]
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
