{{- if not (or .Values.auth.secretName .Values.auth.allowUnauthenticated) }}
{{- fail "set auth.secretName to a Secret with the operator token, or auth.allowUnauthenticated=true to give every client full access: see docs/operating/kubernetes.md#install-the-chart" }}
{{- end }}
{{- if and .Values.heap .Values.javaOptions }}
{{- fail "javaOptions replaces all JVM flags: put -Xmx there, and leave heap empty" }}
{{- end }}
{{- if and (include "balsa.mutualTls" .) (not .Values.tls.secretName) }}
{{- fail "settings.tls-client-auth needs tls.secretName" }}
{{- end }}
{{- if and .Values.minZones (ne (toString .Values.separateZones) "required") }}
{{- fail "minZones needs separateZones=required" }}
{{- end }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace (include "balsa.name" .) | dig "spec" "volumeClaimTemplates" list }}
{{- $old := .spec.resources.requests.storage }}
{{- $new := $.Values.storage.size }}
{{- /* Kubernetes stores 1024Gi as 1Ti, so sizes in different units are left for it to compare. */}}
{{- if and (ne $old $new) (eq (trimAll "0123456789" $old) (trimAll "0123456789" $new)) }}
{{- fail (printf "an upgrade cannot change storage.size from %s to %s: see docs/operating/runbooks/helm.md#grow-the-volumes" $old $new) }}
{{- end }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
spec:
  replicas: {{ include "balsa.replicas" . }}
  serviceName: {{ include "balsa.name" . }}-servers
  # Pods start in parallel, because none is ready until a majority is running. Upgrades still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "balsa.selector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "balsa.name" . }}
      # A pod waits until its server is removed after a scale-down, or while the majority depends on it.
      terminationGracePeriodSeconds: 600
      {{- include "balsa.pod" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- if ne .Values.separateNodes "none" }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.separateNodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "balsa.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "balsa.selector" . | nindent 20 }}
          {{- end }}
      {{- end }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints }}
        {{- $servers := dict "matchLabels" (include "balsa.selector" $ | fromYaml) }}
        - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $servers) | toYaml | indent 10 | trim }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq (toString .Values.separateZones) "required" }}
          whenUnsatisfiable: DoNotSchedule
          {{- with .Values.minZones }}
          minDomains: {{ . }}
          {{- end }}
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels:
              {{- include "balsa.selector" . | nindent 14 }}
        {{- end }}
      containers:
        - name: balsa
          {{- include "balsa.container" . | nindent 10 }}
          command: [/opt/balsa/lib/members/run]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- if ne .Values.separateNodes "none" }}
            - name: POD_NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- end }}
            # Kubernetes 1.35 and later copy this label from the node. Without it, the value is empty.
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: BALSA_SERVER_CLUSTER_ID
              value: {{ include "balsa.name" . }}
            # Used by `balsa` commands that run in this container.
            - name: BALSA_ENDPOINTS
              value: {{ include "balsa.scheme" . }}://$(POD_NAME).{{ include "balsa.name" . }}-servers.$(POD_NAMESPACE).svc:8081
            {{- with .Values.tls.secretName }}
            - name: BALSA_SERVER_TLS_CERT
              value: /run/balsa/tls/tls.crt
            - name: BALSA_SERVER_TLS_KEY
              value: /run/balsa/tls/tls.key
            - name: BALSA_SERVER_TLS_CA
              value: /run/balsa/tls/ca.crt
            - name: BALSA_CACERT
              value: /run/balsa/tls/ca.crt
            {{- end }}
            {{- with .Values.auth.secretName }}
            - name: BALSA_SERVER_AUTH
              value: "yes"
            - name: BALSA_SERVER_OPERATOR_TOKEN
              value: /run/balsa/operator/token
            - name: BALSA_TOKEN_FILE
              value: /run/balsa/operator/token
            {{- end }}
            {{- if .Values.auth.allowUnauthenticated }}
            - name: BALSA_SERVER_ALLOW_UNAUTHENTICATED
              value: "yes"
            {{- end }}
            {{- if include "balsa.mutualTls" . }}
            - name: BALSA_CERT
              value: /run/balsa/tls/tls.crt
            - name: BALSA_KEY
              value: /run/balsa/tls/tls.key
            {{- end }}
            {{- if .Values.maintenance }}
            - name: BALSA_MAINTENANCE
              value: "yes"
            {{- end }}
            {{- with .Values.heap }}
            - name: BALSA_HEAP
              value: {{ . | quote }}
            {{- end }}
            {{- with .Values.javaOptions }}
            - name: BALSA_JAVA_OPTS
              value: {{ . | quote }}
            {{- end }}
            {{- range $name, $value := .Values.settings }}
            - name: BALSA_SERVER_{{ $name | upper | replace "-" "_" }}
              value: {{ if kindIs "float64" $value }}{{ $value | int64 | quote }}{{ else }}{{ $value | quote }}{{ end }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8081}
            - {name: raft, containerPort: 9081}
            {{- with include "balsa.etcdPort" . }}
            - {name: etcd, containerPort: {{ . }}}
            {{- end }}
          {{- if not .Values.maintenance }}
          # The server verifies its store before it responds, which can take minutes for a large store.
          startupProbe:
            {{ include "balsa.probe" (list . "/livez") }}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
            terminationGracePeriodSeconds: 20
          # Liveness does not require a leader: restarts would not help, and could stop the last servers that have the data.
          livenessProbe:
            {{ include "balsa.probe" (list . "/livez") }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            # A hung server must not get the pod's long grace period.
            terminationGracePeriodSeconds: 20
          readinessProbe:
            {{ include "balsa.probe" (list . "/readyz") }}
            periodSeconds: 5
            timeoutSeconds: 3
          {{- end }}
          lifecycle:
            preStop:
              exec:
                command: [/opt/balsa/lib/members/leave]
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /run/balsa/tls, readOnly: true}
            {{- end }}
            {{- if .Values.auth.secretName }}
            - {name: operator, mountPath: /run/balsa/operator, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- with .Values.tls.secretName }}
        # The server rejects a world-readable private key.
        - name: tls
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
        {{- with .Values.auth.secretName }}
        - name: operator
          secret: {secretName: {{ . }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
