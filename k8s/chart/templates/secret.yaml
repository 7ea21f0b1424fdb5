{{- if include "sampo.generatesKey" . -}}
{{- $name := include "sampo.generatedSecret" . -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "sampo.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep # like the volumes, so that a reinstallation locks out no client
data:
  {{- $kept := (lookup "v1" "Secret" .Release.Namespace $name).data }}
  {{- $kept | default (dict "api-key" (randAlphaNum 48 | b64enc)) | toYaml | nindent 2 }}
{{- end }}
