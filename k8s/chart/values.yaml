# The number of pods. In a cluster, lowering it drains the pods that go.
replicaCount: 3

cluster:
  # false runs one standalone node and needs replicaCount: 1. Cannot be changed after installation.
  enabled: true

image:
  repository: sampo
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The name of the StatefulSet and its Service. Defaults to the release name.
fullnameOverride: ""

# A Secret with the entry api-key, and optionally alt-api-key and read-only-api-key.
apiKeySecret: ""
# Without apiKeySecret, a first installation creates such a Secret, NAME-api-key, and keeps it.
# An upgrade adds no key to a release without one, and `helm template` generates none.
generateApiKey: true
# A Secret with tls.crt, tls.key and ca.crt. Turns on TLS for clients and between peers.
tlsSecret: ""
# A Secret with the entry local.yaml: a configuration file for keys and other confidential settings.
configSecret: ""

# Server configuration, as in conf/config.yaml. The chart sets ports, data paths and TLS itself.
config:
  logger:
    format: json
  # Asks clients to reconnect, so that the Service spreads them over new pods.
  # service:
  #   max_connection_age_sec: 300

# Added to the container's environment and to the server's command line.
env: []
args: []

resources:
  # The heap is a quarter of the memory limit; the rest caches mapped files.
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# Kubernetes does not allow changing these after installation.
persistence:
  size: 20Gi
  # Defaults to the default storage class.
  storageClassName: ""

# For example a shared volume for backups, mounted at /data/snapshots.
extraVolumes: []
extraVolumeMounts: []

service:
  type: ClusterIP
  annotations: {}

# The time that a pod has to move its replicas away on a scale-down. A restart does not wait for it.
drainTimeoutSeconds: 7200

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

# What the scheduler does if it cannot spread pods evenly over zones. Or: DoNotSchedule.
zoneSpread: ScheduleAnyway
# Replaces the default, which prefers a different node for each pod.
affinity: {}

networkPolicy:
  # Restricts the peer ports to the pods of this release, and the other ports to these sources.
  enabled: false
  clients:
    - podSelector: {}
  monitoring:
    - podSelector: {}

serviceMonitor:
  # Needs the Prometheus Operator.
  enabled: false
  interval: 30s
  labels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

serviceAccountAnnotations: {}
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
