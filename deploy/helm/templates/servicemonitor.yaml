{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "balsa.metadata" . | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules expect a separate job for each cluster of a namespace.
  jobLabel: balsa/cluster
  selector:
    matchLabels:
      balsa/cluster: {{ include "balsa.name" . }}
  endpoints:
    - port: http
      path: /metrics
      scheme: {{ include "balsa.scheme" . }}
      relabelings:
        - {action: replace, targetLabel: balsa, replacement: server}
        {{- if not (or (.Values.backup).enabled .Values.serviceMonitor.expectBackups) }}
        - {action: replace, targetLabel: backups, replacement: none}
        {{- end }}
      {{- with .Values.tls.secretName }}
      tlsConfig:
        ca:
          secret: {name: {{ . }}, key: ca.crt}
        serverName: {{ include "balsa.name" $ }}.{{ $.Release.Namespace }}.svc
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
