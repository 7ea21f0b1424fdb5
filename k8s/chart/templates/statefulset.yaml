{{- $cluster := .Values.cluster.enabled -}}
{{- if and (not $cluster) (gt (int .Values.replicaCount) 1) -}}
{{- fail "cluster.enabled=false needs replicaCount=1: more pods would be separate databases" -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "sampo.metadata" . | nindent 2 }}
spec:
  serviceName: {{ include "sampo.name" . }}-headless
  replicas: {{ .Values.replicaCount }}
  {{- if $cluster }}
  podManagementPolicy: Parallel # a pod may need the others to become ready
  {{- end }}
  selector:
    matchLabels:
      {{- include "sampo.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "sampo.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "sampo.config" . | sha256sum }}
        {{- if not .Values.serviceMonitor.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "6337"
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "sampo.name" . }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ ternary (int .Values.drainTimeoutSeconds) 60 $cluster }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
      {{- with get $.Values $key }}
      {{- toYaml (dict $key .) | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- if $cluster }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zoneSpread }}
          labelSelector:
            matchLabels:
              {{- include "sampo.selector" . | nindent 14 }}
      {{- if not .Values.affinity }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "sampo.selector" . | nindent 20 }}
      {{- end }}
      {{- end }}
      containers:
        - name: sampo
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          workingDir: /data
          {{- if $cluster }}
          command: [/sampo/bin/pod, start]
          lifecycle:
            preStop:
              exec:
                command: [/sampo/bin/pod, stop]
          {{- else }}
          command: [/sampo/bin/sampo]
          {{- end }}
          {{- with .Values.args }}
          args: {{ toJson . }}
          {{- end }}
          env:
            {{- include "sampo.env" . | nindent 12 }}
          ports:
            - {name: http, containerPort: 6333}
            - {name: grpc, containerPort: 6334}
            {{- if $cluster }}
            - {name: p2p, containerPort: 6335}
            - {name: control, containerPort: 6336}
            {{- end }}
            - {name: metrics, containerPort: 6337}
          # The metrics port needs no client certificate. Probes that restart the container use
          # /livez, which succeeds while shards are opened or copied, however long that takes.
          # They have their own grace period, because a frozen process would use up the pod's.
          startupProbe:
            httpGet: {path: /livez, port: metrics, scheme: HTTP}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /livez, port: metrics, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /readyz, port: metrics, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            # Single files, so that other configuration files on the volume stay visible.
            - {name: config, mountPath: /data/config/production.yaml, subPath: production.yaml}
            {{- if .Values.configSecret }}
            - {name: secret-config, mountPath: /data/config/local.yaml, subPath: local.yaml}
            {{- end }}
            {{- if .Values.tlsSecret }}
            - {name: tls, mountPath: /tls}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ include "sampo.name" . }}}}
        {{- with .Values.configSecret }}
        - name: secret-config
          secret:
            secretName: {{ quote . }}
            items: [{key: local.yaml, path: local.yaml}] # without this entry the pod does not start
        {{- end }}
        {{- with .Values.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.persistence.size }}}}
