apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
  {{- with .Values.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: {{ .Values.cluster.enabled }}
{{- if .Values.cluster.enabled }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
rules:
  # A stopping pod checks whether the set was scaled down.
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "sampo.name" . }}]
    verbs: [get]
  # The first pod looks for volumes of stopped pods before it creates a cluster.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "sampo.name" . }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "sampo.name" . }}}
{{- end }}
