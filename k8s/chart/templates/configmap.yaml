apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
data:
  production.yaml: |
    {{- include "sampo.config" . | nindent 4 }}
