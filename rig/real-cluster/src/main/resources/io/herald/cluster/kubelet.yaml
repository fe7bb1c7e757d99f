apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: /var/lib/ca.crt}
authorization: {mode: Webhook}
tlsCertFile: /var/lib/node.crt
tlsPrivateKeyFile: /var/lib/node.key
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
# Several kubelets share the machine's control groups.
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
localStorageCapacityIsolation: false
# What the machine's disk and memory hold is not this node's doing.
evictionHard: {memory.available: 50Mi, nodefs.available: 0%, imagefs.available: 0%}
imageGCHighThresholdPercent: 100
resolvConf: /var/lib/resolv.conf
volumePluginDir: /var/lib/kubelet/volume-plugins
nodeStatusUpdateFrequency: 10s
# Soon enough for a test that waits for a new token.
syncFrequency: 10s
