# A speaker exits if a setting is invalid, so the chart refuses such values. ChartTest compares these rules with the speaker's.
flags:
  - HERALD_ANNOUNCING_STAND_IN
  - HERALD_BGP_EXCLUSIVE
  - HERALD_KUBERNETES_ENABLED
  - HERALD_LAB_WIRE_ENABLED
  - HERALD_LIVENESS_CHECK_FORWARDING
  - HERALD_NETWORK_PROMISCUOUS
  - HERALD_NODE_RULES_ANSWER_PING
  - HERALD_NODE_RULES_ASSUME_KUBE_PROXY
  - HERALD_NODE_RULES_MOVE_ON_CORDON
  - HERALD_NODE_RULES_SKIP_DEAD_PODS
  - HERALD_SERVICES_FOLLOW_PODS
  - HERALD_SERVICES_HONOUR_EXCLUDE_LABEL_STRICTLY
  - HERALD_SERVICES_IGNORE_EXCLUDE_LABEL
  - HERALD_VIRTUAL_MACS_ENABLED
  # The speaker still accepts these former names.
  - HERALD_SPREAD_ANSWER_PING
  - HERALD_SPREAD_SKIP_DEAD_PODS
  - HERALD_SPREAD_VIRTUAL_MACS
# Each setting has a regular expression that its value must match, and a description for the error message.
texts:
  HERALD_ALLOCATOR_LEASE_NAME: ["(?i)[a-z0-9]([-a-z0-9.]*[a-z0-9])?", the name of a Lease]
  HERALD_DISCOVERY_METHOD: [kubernetes|list, kubernetes or list]
  HERALD_LOG_LEVEL: [all|debug|info|warn|error|none, "all, debug, info, warn, error or none"]
  HERALD_SERVICES_CONFIG_MAP: ["(?i)[a-z0-9]([-a-z0-9.]*[a-z0-9])?", the name of a ConfigMap]
# Numbers and durations must be between min and max. With "zero: true", 0 is allowed too.
numbers:
  HERALD_ANNOUNCING_PACKETS_PER_SECOND: {min: "10", max: "2147483647", zero: true}
  HERALD_METRICS_PORT: {min: "0", max: "65535"}
  HERALD_NETWORK_MANAGEMENT_PORT: {min: "1", max: "65535"}
  HERALD_NETWORK_MESH_PORT: {min: "1", max: "65535"}
durations:
  HERALD_ALLOCATOR_LEASE_DURATION: {min: 1s, max: 5m}
  HERALD_CLUSTER_UPDATE_TRIAL: {min: 0s, max: 4m}
  HERALD_ALLOCATOR_LEASE_RENEW_DEADLINE: {min: 500ms, max: 5m}
  HERALD_ALLOCATOR_LEASE_RETRY_PERIOD: {min: 100ms, max: 5m}
  HERALD_ANNOUNCING_REFRESH_INTERVAL: {min: 1s, max: 1h, zero: true}
  HERALD_CLUSTER_LEAVE_TIMEOUT: {min: 100ms, max: 5m}
  HERALD_CLUSTER_MERGE_AFTER: {min: 100ms, max: 1m}
  HERALD_CLUSTER_MISSING_NODE_GRACE: {min: 1s, max: 10m}
  HERALD_CLUSTER_OUTSIDER_CHECK_INTERVAL: {min: 100ms, max: 1h}
  HERALD_CLUSTER_REMOVE_AFTER: {min: 1s, max: 10m}
  HERALD_CLUSTER_REMOVE_SILENT_AFTER: {min: 1s, max: 10m}
  HERALD_CLUSTER_STABLE_MARGIN: {min: 100ms, max: 1m}
  HERALD_CLUSTER_UNREACHABLE_AFTER: {min: 1s, max: 1m}
  HERALD_LIVENESS_HELLO_DEADLINE: {min: 100ms, max: 1m, default: 250ms}
  HERALD_LIVENESS_HELLO_INTERVAL: {min: 20ms, max: 5s, default: 50ms}
  HERALD_LIVENESS_STALLED_DEADLINE: {min: 100ms, max: 1m, default: 1500ms}
  HERALD_LIVENESS_TAKEOVER_DELAY: {min: 0s, max: 1m}
  HERALD_NODE_RULES_SILENT_NODE_TIMEOUT: {min: 0s, max: 1m}
