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
      honorLabels: true # or the target's label `endpoint` would replace that of the requests
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
