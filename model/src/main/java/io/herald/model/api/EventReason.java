package io.herald.model.api;

/**
 * The reasons of Herald's Kubernetes events, except for events whose reason is a {@code
 * ProblemCode}. Users filter events by reason, so the spellings must not change, and those that
 * come from MetalLB match MetalLB's. A test checks that docs/status.md explains exactly these.
 */
public enum EventReason {
  ADDITIONAL_ASSIGN_FAILED("AdditionalAssignFailed"),
  ADDRESSES_ON_ONE_NODE("AddressesOnOneNode"),
  ADDRESS_CONFLICT("AddressConflict"),
  ADDRESS_RENUMBERED("AddressRenumbered"),
  ALLOCATION_FAILED("AllocationFailed"),
  ALLOCATOR_FAILED("AllocatorFailed"),
  ANNOUNCE_FAILED("announceFailed"),
  CLEAR_ASSIGNMENT("ClearAssignment"),
  CONFIGURATION_IGNORED("ConfigurationIgnored"),
  CONFIGURATION_WARNING("ConfigurationWarning"),
  CONFLICTING_ADVERTISEMENTS("conflictingAdvertisements"),
  DEPRECATED_ANNOTATION("deprecatedAnnotation"),
  DHCP_RENEWAL_FAILED("DHCPRenewalFailed"),
  ENDPOINTS_NOT_WITHDRAWN("EndpointsNotWithdrawn"),
  ENDPOINTS_WITHDRAWN("EndpointsWithdrawn"),
  EXCLUDED_NODES_ONLY("excludedNodesOnly"),
  FAILED_OVER("FailedOver"),
  FOREIGN_ADDRESS_REFUSED("ForeignAddressRefused"),
  INVALID_CONFIGURATION("InvalidConfiguration"),
  IP_ALLOCATED("IPAllocated"),
  KUBE_PROXY_DOWN("KubeProxyDown"),
  LOAD_BALANCER_FAILED("LoadBalancerFailed"),
  MOVE_DISTURBS_CLIENTS("MoveDisturbsClients"),
  NAMESPACE_OVER_BUDGET("NamespaceOverBudget"),
  NO_CLUSTER_IPS_IP_FAMILY("noclusterIPsIPFamily"),
  NODE_ADDRESS_IN_USE("NodeAddressInUse"),
  NODE_ASSIGNED("nodeAssigned"),
  NODE_CHECK_FAILED("NodeCheckFailed"),
  NODE_CHECK_PASSED("NodeCheckPassed"),
  NODE_CORDONED("NodeCordoned"),
  NO_LB_IPS_IP_FAMILY("nolbIPsIPFamily"),
  NOT_ENOUGH_CLUSTER_IPS("not enough clusterips"),
  NO_USABLE_INTERFACE("NoUsableInterface"),
  PODS_SILENT("PodsSilent"),
  PREMATURE_TAKEOVER("PrematureTakeover"),
  ROUTER_FAILED("RouterFailed"),
  SERVICE_NOT_READ("ServiceNotRead"),
  SESSION_DOWN("SessionDown"),
  SESSION_UP("SessionUp"),
  SPEAKERS_UNREACHABLE("SpeakersUnreachable"),
  STATUS_REFUSED("StatusRefused"),
  STAYS_ON_CORDONED_NODE("StaysOnCordonedNode"),
  WAITING_FOR_NETWORK("WaitingForNetwork");

  private final String label;

  EventReason(String label) {
    this.label = label;
  }

  /** Returns the reason as it is published, such as {@code IPAllocated}. */
  public String label() {
    return label;
  }
}
