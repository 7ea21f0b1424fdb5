# One standalone node. Generated from k8s/chart by k8s/render; see docs/operations/kubernetes.md.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
data:
  production.yaml: |
    logger:
      format: json
---
apiVersion: v1
kind: Service
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: sampo
  ports:
    - {name: http, port: 6333}
    - {name: grpc, port: 6334, appProtocol: kubernetes.io/h2c}
---
apiVersion: v1
kind: Service
metadata:
  name: sampo-headless
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
spec:
  clusterIP: None
  publishNotReadyAddresses: true # peers must reach each other to become ready
  selector:
    app.kubernetes.io/name: sampo
  ports:
    - {name: http, port: 6333}
    - {name: grpc, port: 6334}
    - {name: metrics, port: 6337}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
spec:
  serviceName: sampo-headless
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: sampo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sampo
        app.kubernetes.io/part-of: sampo
      annotations:
        checksum/config: 1012f717643aeb1fe039077a8e252866333b55b492b05c93429786c53913a430
        prometheus.io/scrape: "true"
        prometheus.io/port: "6337"
    spec:
      serviceAccountName: sampo
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: sampo
          image: "sampo:0.7.0"
          imagePullPolicy: IfNotPresent
          workingDir: /data
          command: [/sampo/bin/sampo]
          env:
            - {name: RUN_MODE, value: production}
            - {name: QDRANT__STORAGE__STORAGE_PATH, value: /data/storage}
            - {name: QDRANT__STORAGE__SNAPSHOTS_PATH, value: /data/snapshots}
            - {name: QDRANT__SERVICE__HTTP_PORT, value: "6333"}
            - {name: QDRANT__SERVICE__GRPC_PORT, value: "6334"}
            - {name: QDRANT__SERVICE__METRICS_PORT, value: "6337"}
          ports:
            - {name: http, containerPort: 6333}
            - {name: grpc, containerPort: 6334}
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
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            # Single files, so that other configuration files on the volume stay visible.
            - {name: config, mountPath: /data/config/production.yaml, subPath: production.yaml}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: sampo}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}
