{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "balsa.selector" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules expect a separate job for each cluster.
  jobLabel: app.kubernetes.io/instance
  selector:
    matchLabels:
      {{- include "balsa.selector" . | nindent 6 }}
      app.kubernetes.io/component: servers
  endpoints:
    - port: http
      path: /metrics
      scheme: {{ include "balsa.scheme" . }}
      {{- with .Values.tls.secretName }}
      tlsConfig:
        ca:
          secret: {name: {{ . }}, key: ca.crt}
        serverName: {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
        {{- if include "balsa.mutualTls" $ }}
        {{- $client := required "settings.tls-client-auth needs serviceMonitor.tlsSecretName" $.Values.serviceMonitor.tlsSecretName }}
        cert:
          secret: {name: {{ $client }}, key: tls.crt}
        keySecret: {name: {{ $client }}, key: tls.key}
        {{- end }}
      {{- end }}
      {{- with .Values.serviceMonitor.tokenSecretName }}
      authorization:
        credentials: {name: {{ . }}, key: token}
      {{- end }}
{{- end }}
