# The values of MetalLB's chart that this chart accepts and ignores. Each key is the reason that the installation notes
# print for the values under it. Every value must also be allowed in values.schema.json.
Herald's objects have fixed names:
  - nameOverride
  - fullnameOverride
Herald has no controller:
  - prometheus.serviceMonitor.controller
Herald has no webhook:
  - crds.validationFailurePolicy
Kubernetes no longer has PodSecurityPolicies:
  - psp
network policies do not apply to pods on the host network:
  - networkpolicies
the speakers always form a cluster on the nodes' addresses, and create their own key:
  - speaker.memberlist.enabled
  - speaker.memberlist.mlBindAddrOverride
  - speaker.memberlist.mlSecretKeyPath
  - speaker.secretName
  - speaker.wanConfig
the probes use the speaker's management port:
  - speaker.startupProbe.port
  - speaker.livenessProbe.port
  - speaker.readinessProbe.port
Herald's image has its own command:
  - speaker.command
settings.HERALD_NETWORK_EXCLUDED_INTERFACES lists the excluded interfaces:
  - speaker.excludeInterfaces
the speaker serves all metrics itself, with its own certificate:
  - tls
  - prometheus.secureMetricsPort
  - prometheus.speakerMetricsTLSSecret
  - prometheus.controllerMetricsTLSSecret
  - prometheus.rbacProxy
  - prometheus.podMonitor.tlsConfig
  - prometheus.serviceMonitor.speaker.tlsConfig
  - speaker.frr.metricsPort
  - speaker.frr.secureMetricsPort
  - speaker.frrMetrics
Herald has its own alerts:
  - prometheus.prometheusRule.staleConfig
  - prometheus.prometheusRule.configNotLoaded
  - prometheus.prometheusRule.addressPoolExhausted
  - prometheus.prometheusRule.addressPoolUsage
  - prometheus.prometheusRule.bgpSessionDown
  - prometheus.prometheusRule.extraAlerts
Herald runs FRR in its own way, with speaker.frr.enabled:
  - frrk8s
  - frr-k8s
  - speaker.frr.resources
  - speaker.frr.tiniPath
  - speaker.frr.dockerStartPath
  - speaker.frr.securityContext
  - speaker.reloader
  - speaker.initContainers
  - speaker.bgpDebounceTimeout
