apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# Only processes in the sandbox can reach the kubelet.
authentication:
  anonymous: {enabled: true}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
clusterDNS: [10.244.0.1]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /var/lib/kubelet/volume-plugins
# Accept the host as it is.
protectKernelDefaults: true
makeIPTablesUtilChains: false
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: 4096
evictionHard: {memory.available: 100Mi, nodefs.available: 500Mi}
imageGCHighThresholdPercent: 100 # there is no registry to pull them from again
