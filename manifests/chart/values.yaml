# Values have the names of MetalLB's chart. An empty value keeps the manifests' default.
# MetalLB's values that have no counterpart are accepted: ignored-values.yaml lists them.

# Only Services with this spec.loadBalancerClass are served; empty means only Services without a class.
loadBalancerClass: ""

# The pull secrets for Herald's image and FRR's.
imagePullSecrets: []

# Any other setting, by its variable name (docs/settings.md), such as
# HERALD_SERVICES_CONFIG_MAP: config. A change restarts the speakers, one at a time.
settings: {}

# Whether to mark pods on dead nodes as not ready (docs/operating.md).
withdrawDeadEndpoints: true

speaker:
  image:
    repository: herald
    # An empty tag means the chart's appVersion.
    tag: ""
    pullPolicy: IfNotPresent
  # all, debug, info, warn, error or none
  logLevel: ""
  # Whether to announce from nodes labelled node.kubernetes.io/exclude-from-external-load-balancers as well.
  ignoreExcludeLB: false
  # How often to repeat announcements, in seconds; 0 means every 60 s.
  gratuitousARPInterval: 0
  # Whether speakers run on control plane nodes.
  tolerateMaster: true
  # These four values are merged into the manifests, and take precedence over them.
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Each probe accepts Kubernetes' numeric fields, such as periodSeconds, and "enabled: false" to remove it.
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  # By default one speaker is updated at a time. For more: {rollingUpdate: {maxUnavailable: 10%}}
  updateStrategy: {}
  # How many earlier versions of the speakers' DaemonSet Kubernetes keeps. "kubectl herald undo" needs at least one.
  revisionHistoryLimit: null
  extraContainers: []
  # The following values apply to the speakers' pods.
  labels: {}
  podAnnotations: {}
  # The containers run as root, so runAsNonRoot is refused.
  securityContext: {}
  runtimeClassName: ""
  # An empty name means system-node-critical.
  priorityClassName: ""
  serviceAccount:
    create: true
    # An empty name means "speaker".
    name: ""
    annotations: {}
  # Keeps TCP connections when an address moves. The speakers get the capability NET_ADMIN.
  # Without a value, a new installation has the node rules, and an existing one keeps them on or off.
  nodeRules:
    enabled: null
    # Lets the speakers load the eBPF program, which the node rules need with Cilium in place of kube-proxy, and on Talos.
    # They get the capability BPF and the node's /sys/fs/bpf. "auto" means true if the cluster has Cilium or a Talos node.
    ebpf: auto
  # Lets Services with the annotation herald.io/spread use all nodes. This includes the node rules.
  spread:
    enabled: false
  # Enable FRR to announce over BGP.
  frr:
    enabled: false
    # Use the FRR that already runs on each node, with its sockets in /var/run/frr.
    onNode: false
    image:
      repository: herald-frr
      # An empty tag means the version of FRR that this chart was tested with.
      tag: ""
      pullPolicy: IfNotPresent

# The checks before an upgrade that replaces MetalLB (docs/migrating.md).
migration:
  # "auto" checks an upgrade of a release that still has MetalLB's speakers. Argo CD needs true.
  checks: auto
  # Any of values, frrConfigurations, bgp, configuration, images and ports.
  skipChecks: []

rbac:
  create: true

# Creates the pool "dhcp", which leases an address for each Service from the network's DHCP server.
# Install with --wait, so that the CRD is ready in time. The chart never deletes that pool, and Helm never changes or restores it.
dhcp:
  enabled: false

# "helm uninstall" keeps the CRDs, and therefore your pools.
crds:
  enabled: true

prometheus:
  # Adds pod annotations for a Prometheus that runs without the operator. It sends no token, so also set metricsPort.
  scrapeAnnotations: false
  # A second port that serves all metrics to anyone; 0 means none. The monitors below use the management port and the token.
  metricsPort: 0
  # Lets this Prometheus service account discover the speakers, if it lacks cluster-wide permissions.
  rbacPrometheus: true
  serviceAccount: ""
  namespace: ""
  # Enable one of these two for the Prometheus operator.
  podMonitor:
    enabled: false
    additionalLabels: {}
    annotations: {}
    jobLabel: app.kubernetes.io/name
    interval: ""
    metricRelabelings: []
    relabelings: []
  serviceMonitor:
    enabled: false
    speaker:
      additionalLabels: {}
      annotations: {}
    jobLabel: app.kubernetes.io/name
    interval: ""
    metricRelabelings: []
    relabelings: []
  # Installs the alerts of manifests/monitoring/prometheus-rules.yaml.
  prometheusRule:
    enabled: false
    additionalLabels: {}
    annotations: {}

# Herald has no controller. These values are accepted and ignored.
controller: {}
