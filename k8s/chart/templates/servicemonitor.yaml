{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  jobLabel: app.kubernetes.io/part-of
  selector:
    matchLabels:
      {{- include "sampo.selector" . | nindent 6 }}
  endpoints:
    - port: metrics # only the headless Service has this port
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
