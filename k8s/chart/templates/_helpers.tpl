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

{{- define "sampo.generatedSecret" -}}
{{ include "sampo.name" . }}-api-key
{{- end }}

{{/*
Not empty if the chart supplies the API key: from a first installation on, or in place of a key
that the pods would otherwise lose. Pods without one get none, because it would lock out their
clients. `helm template` cannot tell these cases apart or keep a key, so it generates none. Even an
empty list shows that there is a cluster to ask.
*/}}
{{- define "sampo.generatesKey" -}}
{{- if and .Values.generateApiKey (not .Values.apiKeySecret) -}}
{{- $namespace := .Release.Namespace -}}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace (include "sampo.name" .) -}}
{{- $isFirst := and .Release.IsInstall (not $set) (lookup "apps/v1" "StatefulSet" $namespace "") -}}
{{- $hasKey := contains `"key":"api-key"` (toJson $set.spec) -}}
{{- $kept := and (not $set) (lookup "v1" "Secret" $namespace (include "sampo.generatedSecret" .)) -}}
{{- if or $isFirst $hasKey $kept }}true{{ end -}}
{{- end -}}
{{- end }}

{{/* The name of the Secret with the API keys, if there is one. */}}
{{- define "sampo.keySecret" -}}
{{- if include "sampo.generatesKey" . -}}
{{ include "sampo.generatedSecret" . }}
{{- else -}}
{{ .Values.apiKeySecret }}
{{- end -}}
{{- end }}

{{/* Not empty if the values may hold an API key, which then wins over a generated one. */}}
{{- define "sampo.mayBringKey" -}}
{{- $inConfig := contains "api_key" (toJson .Values.config.service | lower) -}}
{{- $inEnv := regexMatch `(?i)__SERVICE__\w*API_KEY` (toJson .Values.env) -}}
{{- if or .Values.configSecret $inConfig $inEnv }}true{{ end -}}
{{- end }}
