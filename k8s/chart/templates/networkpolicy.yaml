{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sampo.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 6333}, {port: 6335}, {port: 6336}]
      from:
        - podSelector:
            matchLabels:
              {{- include "sampo.selector" . | nindent 14 }}
    {{- /* An empty list gets no rule, because a rule without sources admits everyone. */}}
    {{- with .Values.networkPolicy.clients }}
    - ports: [{port: 6333}, {port: 6334}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - ports: [{port: 6337}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
