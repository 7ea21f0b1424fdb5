# A cluster of three peers. Generated from k8s/chart by k8s/render; see docs/operations/kubernetes.md.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: sampo
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
automountServiceAccountToken: true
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
    cluster:
      balance:
        auto: "on"
    logger:
      format: json
    storage:
      collection:
        replication_factor: 2
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
rules:
  # A stopping pod checks whether the set was scaled down.
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [sampo]
    verbs: [get]
  # The first pod looks for volumes of stopped pods before it creates a cluster.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: sampo
  labels:
    app.kubernetes.io/name: sampo
    app.kubernetes.io/part-of: sampo
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: sampo}
subjects:
  - {kind: ServiceAccount, name: sampo}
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
    - {name: p2p, port: 6335}
    - {name: control, port: 6336}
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
  replicas: 3
  podManagementPolicy: Parallel # a pod may need the others to become ready
  selector:
    matchLabels:
      app.kubernetes.io/name: sampo
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sampo
        app.kubernetes.io/part-of: sampo
      annotations:
        checksum/config: 1d7d6ad965ab3519f48b55732f1e0ce666f1d4f58a9a595ce313fbb1ffa5bea2
        prometheus.io/scrape: "true"
        prometheus.io/port: "6337"
    spec:
      serviceAccountName: sampo
      enableServiceLinks: false
      terminationGracePeriodSeconds: 7200
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: sampo
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: sampo
      containers:
        - name: sampo
          image: "sampo:0.7.0"
          imagePullPolicy: IfNotPresent
          workingDir: /data
          command: [/sampo/bin/pod, start]
          lifecycle:
            preStop:
              exec:
                command: [/sampo/bin/pod, stop]
          env:
            - {name: RUN_MODE, value: production}
            - {name: QDRANT__STORAGE__STORAGE_PATH, value: /data/storage}
            - {name: QDRANT__STORAGE__SNAPSHOTS_PATH, value: /data/snapshots}
            - {name: QDRANT__SERVICE__HTTP_PORT, value: "6333"}
            - {name: QDRANT__SERVICE__GRPC_PORT, value: "6334"}
            - {name: QDRANT__SERVICE__METRICS_PORT, value: "6337"}
            - {name: QDRANT__CLUSTER__ENABLED, value: "true"}
            - {name: QDRANT__CLUSTER__P2P__PORT, value: "6335"}
            - {name: QDRANT__CLUSTER__P2P__CONTROL_PORT, value: "6336"}
            # Empty unless Kubernetes copies this label from the node to the pod.
            - name: QDRANT__CLUSTER__ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: SERVICE_NAME, value: sampo-headless}
            - {name: VOLUME_NAME, value: data}
          ports:
            - {name: http, containerPort: 6333}
            - {name: grpc, containerPort: 6334}
            - {name: p2p, containerPort: 6335}
            - {name: control, containerPort: 6336}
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
