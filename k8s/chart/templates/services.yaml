apiVersion: v1
kind: Service
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "sampo.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 6333}
    - {name: grpc, port: 6334{{ if not .Values.tlsSecret }}, appProtocol: kubernetes.io/h2c{{ end }}}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "sampo.name" . }}-headless
  labels:
    {{- include "sampo.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # peers must reach each other to become ready
  selector:
    {{- include "sampo.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 6333}
    - {name: grpc, port: 6334}
    {{- if .Values.cluster.enabled }}
    - {name: p2p, port: 6335}
    - {name: control, port: 6336}
    {{- end }}
    - {name: metrics, port: 6337}
