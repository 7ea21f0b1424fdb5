{{- define "sampo.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) -}}
{{- fail (printf "%q is not a DNS label of at most 52 characters: set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The selector of a StatefulSet is immutable, so this must stay as in the manifests of 0.1.0. */}}
{{- define "sampo.selector" -}}
app.kubernetes.io/name: {{ include "sampo.name" . }}
{{- end }}

{{- define "sampo.labels" -}}
{{ include "sampo.selector" . }}
app.kubernetes.io/part-of: sampo
{{- end }}

{{- define "sampo.metadata" -}}
name: {{ include "sampo.name" . }}
labels:
  {{- include "sampo.labels" . | nindent 2 }}
{{- end }}

{{/* The configuration file: the user's settings over the defaults for a cluster. */}}
{{- define "sampo.config" -}}
{{- $defaults := dict -}}
{{- if .Values.cluster.enabled -}}
{{- $defaults = fromYaml "{cluster: {balance: {auto: 'on'}}, storage: {collection: {replication_factor: 2}}}" -}}
{{- end -}}
{{- $config := mergeOverwrite $defaults (deepCopy .Values.config) -}}
{{- if kindIs "bool" (dig "cluster" "balance" "auto" "" $config) -}}
{{- fail "config.cluster.balance.auto needs quotes: Helm reads on and off as booleans" -}}
{{- end -}}
{{- toYaml $config -}}
{{- end }}
