{{/* The settings that the templates depend on. Variables take precedence over configuration files. */}}
{{- define "sampo.env" -}}
- {name: RUN_MODE, value: production}
- {name: QDRANT__STORAGE__STORAGE_PATH, value: /data/storage}
- {name: QDRANT__STORAGE__SNAPSHOTS_PATH, value: /data/snapshots}
- {name: QDRANT__SERVICE__HTTP_PORT, value: "6333"}
- {name: QDRANT__SERVICE__GRPC_PORT, value: "6334"}
- {name: QDRANT__SERVICE__METRICS_PORT, value: "6337"}
{{- if .Values.cluster.enabled }}
- {name: QDRANT__CLUSTER__ENABLED, value: "true"}
- {name: QDRANT__CLUSTER__P2P__PORT, value: "6335"}
- {name: QDRANT__CLUSTER__P2P__CONTROL_PORT, value: "6336"}
# Empty unless Kubernetes copies this label from the node to the pod.
- name: QDRANT__CLUSTER__ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
- {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
- {name: SERVICE_NAME, value: {{ include "sampo.name" . }}-headless}
- {name: VOLUME_NAME, value: data}
{{- end }}
{{- with include "sampo.keySecret" . }}
{{- $yields := and (not $.Values.apiKeySecret) (include "sampo.mayBringKey" $) }}
{{- $prefix := $yields | empty | ternary "QDRANT" "SAMPO_DEFAULT" }}
- name: {{ $prefix }}__SERVICE__API_KEY
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: api-key}}
- name: {{ $prefix }}__SERVICE__ALT_API_KEY
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: alt-api-key, optional: true}}
- name: {{ $prefix }}__SERVICE__READ_ONLY_API_KEY
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: read-only-api-key, optional: true}}
{{- end }}
{{- if .Values.tlsSecret }}
- {name: QDRANT__SERVICE__ENABLE_TLS, value: "true"}
- {name: QDRANT__CLUSTER__P2P__ENABLE_TLS, value: "true"}
- {name: QDRANT__TLS__CERT, value: /tls/tls.crt}
- {name: QDRANT__TLS__KEY, value: /tls/tls.key}
- {name: QDRANT__TLS__CA_CERT, value: /tls/ca.crt}
{{- end }}
{{- with .Values.env }}
{{ toYaml . }}
{{- end }}
{{- end }}
