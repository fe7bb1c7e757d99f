package io.herald.model.problem;

/**
 * The kinds of {@link Problem}. Scripts and alerts match on their {@linkplain #label labels}, so
 * those must not change. A test checks that docs/troubleshooting.md explains exactly these.
 */
public enum ProblemCode {
  ADDRESS_CONFLICT("AddressConflict"),
  ALLOCATOR_FAILED("AllocatorFailed"),
  API_SERVER_BEHIND_HERALD("ApiServerBehindHerald"),
  CHANGE_WAITING("ChangeWaiting"),
  CLUSTER_SPLIT("ClusterSplit"),
  CLUSTER_TOO_LARGE("ClusterTooLarge"),
  CONFIGURATION_WARNING("ConfigurationWarning"),
  DEAD_ENDPOINTS_SETUP("DeadEndpointsSetup"),
  DUPLICATE_MAC("DuplicateMAC"),
  GATEWAY_PROBLEM("GatewayProblem"),
  HEARTBEATS_LOST("HeartbeatsLost"),
  INTERFACE_PROBLEM("InterfaceProblem"),
  INVALID_CONFIGURATION("InvalidConfiguration"),
  INVALID_SETTING("InvalidSetting"),
  KUBE_PROXY_DOWN("KubeProxyDown"),
  LEASE_NOT_RENEWED("LeaseNotRenewed"),
  MIXED_VERSIONS("MixedVersions"),
  NAMESPACE_OVER_BUDGET("NamespaceOverBudget"),
  NO_ADDRESS("NoAddress"),
  NO_ALLOCATOR("NoAllocator"),
  NO_ENDPOINTS("NoEndpoints"),
  NO_VIRTUAL_MAC("NoVirtualMAC"),
  NODE_ADDRESS_CHANGED("NodeAddressChanged"),
  NODE_ADDRESS_IN_USE("NodeAddressInUse"),
  NODE_CHECK_FAILED("NodeCheckFailed"),
  NODE_DOWN("NodeDown"),
  NODE_RULES_BLOCKED("NodeRulesBlocked"),
  NODE_WITHOUT_SPEAKER("NodeWithoutSpeaker"),
  NOT_ANNOUNCED("NotAnnounced"),
  NOT_SPREAD("NotSpread"),
  EXTERNAL_IP_OF_OTHER_NAMESPACE("ExternalIPOfOtherNamespace"),
  KEPT_WITHOUT_PERMISSION("KeptWithoutPermission"),
  OTHER_LOAD_BALANCER("OtherLoadBalancer"),
  OUTSIDE_NODE_NETWORKS("OutsideNodeNetworks"),
  PERMISSION_MISSING("PermissionMissing"),
  READS_FAILING("ReadsFailing"),
  POD_NETWORK_BROKEN("PodNetworkBroken"),
  PODS_ON_DEAD_NODES("PodsOnDeadNodes"),
  RESERVATION_WAITS("ReservationWaits"),
  NO_ANSWER("NoAnswer"),
  NOT_FORWARDED("NotForwarded"),
  PREFIX_OUTDATED("PrefixOutdated"),
  PODS_REFUSED("PodsRefused"),
  PODS_SILENT("PodsSilent"),
  PORT_BLOCKED("PortBlocked"),
  PREMATURE_TAKEOVER("PrematureTakeover"),
  PROBES_FILTERED("ProbesFiltered"),
  ROUTED_INSIDE_NODE_NETWORK("RoutedInsideNodeNetwork"),
  ROUTER_FAILED("RouterFailed"),
  RULES_FAILED("RulesFailed"),
  NODE_CHECK_UNDECIDED("NodeCheckUndecided"),
  SCRAPED_WITHOUT_TOKEN("ScrapedWithoutToken"),
  SERVICE_IGNORED("ServiceIgnored"),
  SESSION_DOWN("SessionDown"),
  SPEAKER_DOWN("SpeakerDown"),
  SPEAKER_UNKNOWN("SpeakerUnknown"),
  TOKEN_REJECTED("TokenRejected"),
  UNKNOWN_ANNOTATION("UnknownAnnotation"),
  UNKNOWN_NODE("UnknownNode"),
  UPDATE_STOPPED("UpdateStopped"),
  UPDATE_WAITING("UpdateWaiting"),
  WRITES_REFUSED("WritesRefused"),
  WRITES_SLOW("WritesSlow"),
  WRONG_TARGET_PORT("WrongTargetPort");

  private final String label;

  ProblemCode(String label) {
    this.label = label;
  }

  /** Returns the code as operators see it, such as {@code NoAddress}. */
  public String label() {
    return label;
  }
}
