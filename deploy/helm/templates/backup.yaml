{{- /* An upgrade from an earlier chart with --reuse-values does not see the defaults in values.yaml, so they are repeated here. */}}
{{- $backup := .Values.backup | default dict }}
{{- $claim := $backup.existingClaim | default (printf "%s-backups" (include "balsa.name" .)) }}

{{- /* These must differ from the servers' labels, or the Services and the disruption budget would include the backup pods. */}}
{{- define "balsa.backupLabels" -}}
app.kubernetes.io/name: balsa-backup
app.kubernetes.io/instance: {{ include "balsa.name" . }}
{{- end }}

{{- if $backup.enabled }}
{{- if and .Values.auth.secretName (not $backup.tokenSecretName) }}
{{- fail "backup.enabled needs backup.tokenSecretName if authentication is enabled: see docs/operating/runbooks/helm.md" }}
{{- end }}
{{- if and (include "balsa.mutualTls" .) (not $backup.tlsSecretName) }}
{{- fail "settings.tls-client-auth needs backup.tlsSecretName" }}
{{- end }}
{{- if not $backup.existingClaim }}
{{- $storage := $backup.storage | default dict }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.backupLabels" . | nindent 4 }}
  annotations:
    # The backups outlive the release.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  {{- with $storage.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $storage.size | default "64Gi" }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "balsa.name" . }}-backup
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.backupLabels" . | nindent 4 }}
spec:
  schedule: {{ $backup.schedule | default "0 3 * * *" | quote }}
  timeZone: Etc/UTC
  suspend: {{ or .Values.maintenance (eq (include "balsa.replicas" .) "0") }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A job that cannot start, for example without its volume, must not block all later ones.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels:
            {{- include "balsa.backupLabels" . | nindent 12 }}
          {{- with $backup.podAnnotations }}
          annotations:
            {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- include "balsa.pod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "balsa.container" . | nindent 14 }}
              command: [balsa, backup, --keep, "{{ $backup.keep | default 14 | int }}", --timeout, 60s, /backups]
              env:
                - name: BALSA_ENDPOINTS
                  value: {{ include "balsa.scheme" . }}://{{ include "balsa.name" . }}.{{ .Release.Namespace }}.svc:8081
                {{- if .Values.tls.secretName }}
                - name: BALSA_CACERT
                  value: /run/balsa/ca/ca.crt
                {{- end }}
                {{- if $backup.tokenSecretName }}
                - name: BALSA_TOKEN_FILE
                  value: /run/balsa/token/token
                {{- end }}
                {{- if $backup.tlsSecretName }}
                - name: BALSA_CERT
                  value: /run/balsa/tls/tls.crt
                - name: BALSA_KEY
                  value: /run/balsa/tls/tls.key
                {{- end }}
              {{- with $backup.resources }}
              resources:
                {{- toYaml . | nindent 16 }}
              {{- end }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: tmp, mountPath: /tmp}
                {{- if .Values.tls.secretName }}
                - {name: ca, mountPath: /run/balsa/ca, readOnly: true}
                {{- end }}
                {{- if $backup.tokenSecretName }}
                - {name: token, mountPath: /run/balsa/token, readOnly: true}
                {{- end }}
                {{- if $backup.tlsSecretName }}
                - {name: tls, mountPath: /run/balsa/tls, readOnly: true}
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: {{ $claim }}}
            - name: tmp
              emptyDir: {sizeLimit: 64Mi}
            {{- with .Values.tls.secretName }}
            # Only the CA: the job has no use for the servers' key.
            - name: ca
              secret: {secretName: {{ . }}, items: [{key: ca.crt, path: ca.crt}]}
            {{- end }}
            {{- with $backup.tokenSecretName }}
            - name: token
              secret: {secretName: {{ . }}, defaultMode: 0440}
            {{- end }}
            {{- with $backup.tlsSecretName }}
            - name: tls
              secret: {secretName: {{ . }}, defaultMode: 0440}
            {{- end }}
{{- end }}

{{- if $backup.reader }}
---
# Gives `kubectl exec` access to the backups, also when no server runs.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "balsa.name" . }}-backups
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.backupLabels" . | nindent 4 }}
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  {{- include "balsa.pod" . | nindent 2 }}
  containers:
    - name: reader
      {{- include "balsa.container" . | nindent 6 }}
      command: [sleep, infinity]
      {{- with $backup.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - {name: backups, mountPath: /backups, readOnly: true}
  volumes:
    - name: backups
      persistentVolumeClaim: {claimName: {{ $claim }}}
{{- end }}
