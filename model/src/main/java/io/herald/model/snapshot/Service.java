package io.herald.model.snapshot;

import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a Service that allocation and placement use. For a type other than {@code
 * LoadBalancer} only the remaining status is kept, unless the Service wants its {@code externalIPs}
 * announced.
 *
 * @param resourceVersion the version this was read at: the optimistic lock of a status write
 * @param labels its labels, as {@link Labels#bounded} leaves them
 * @param loadBalancer whether {@code spec.type} is {@code LoadBalancer}
 * @param localTrafficOnly whether {@code spec.externalTrafficPolicy} is {@code Local}
 * @param healthCheckNodePort 0 if unset
 * @param clusterIps without {@code None}
 * @param ports as {@link ServicePort#bounded} leaves them; empty unless it may share or spread its
 *     address
 * @param selector compared if Services share an address under policy Local; else empty
 * @param ingress the addresses in {@code status.loadBalancer.ingress}
 * @param foreignIngress whether the status also has entries that are not addresses, such as host
 *     names; the next write removes them
 * @param conditions Herald's conditions in the status, by type
 * @param prefersSameNode whether {@code spec.trafficDistribution} is {@code PreferSameNode}
 * @param externalIps empty unless the Service wants them announced
 * @param probePort its first TCP port; 0 if it has none, or if source ranges or session affinity
 *     make it unsuitable for the forwarding check
 * @param ineffective a few of its annotations and labels that have no effect, by their paths
 * @param clientAffinity whether {@code spec.sessionAffinity} is {@code ClientIP}
 */
public record Service(
    ServiceKey key,
    String uid,
    String resourceVersion,
    Instant created,
    Map<String, String> labels,
    Map<String, String> annotations,
    boolean loadBalancer,
    Optional<String> loadBalancerClass,
    Optional<String> loadBalancerIp,
    boolean localTrafficOnly,
    int healthCheckNodePort,
    IpFamilyPolicy ipFamilyPolicy,
    List<IpFamily> ipFamilies,
    List<IpAddress> clusterIps,
    List<ServicePort> ports,
    Map<String, String> selector,
    List<IpAddress> ingress,
    boolean foreignIngress,
    Map<String, ServiceCondition> conditions,
    boolean prefersSameNode,
    List<IpAddress> externalIps,
    int probePort,
    boolean clientAffinity,
    Exposure exposure,
    Map<String, IneffectiveField> ineffective) {

  /** The maximum number of a Service's {@code externalIPs} that are announced. */
  public static final int MAX_EXTERNAL_IPS = 16;

  public Service {
    labels = Map.copyOf(labels);
    annotations = Map.copyOf(annotations);
    ipFamilies = List.copyOf(ipFamilies);
    clusterIps = List.copyOf(clusterIps);
    ports = List.copyOf(ports);
    selector = Map.copyOf(selector);
    ingress = List.copyOf(ingress);
    conditions = Map.copyOf(conditions);
    externalIps = List.copyOf(externalIps);
  }

  /** Whether its status says that its connections are spread over the nodes. */
  public boolean isSpread() {
    ServiceCondition spread = conditions.get(ServiceCondition.SPREAD);
    return spread != null && spread.holds();
  }

  /** Returns the message of a condition that is false. */
  public Optional<String> failure(String type) {
    return Optional.ofNullable(conditions.get(type))
        .filter(condition -> !condition.holds())
        .map(ServiceCondition::message);
  }

  public Service withClusterIps(List<IpAddress> others) {
    return with(others, ingress);
  }

  public Service withIngress(List<IpAddress> others) {
    return with(clusterIps, others);
  }

  private Service with(List<IpAddress> newClusterIps, List<IpAddress> newIngress) {
    return new Service(
        key,
        uid,
        resourceVersion,
        created,
        labels,
        annotations,
        loadBalancer,
        loadBalancerClass,
        loadBalancerIp,
        localTrafficOnly,
        healthCheckNodePort,
        ipFamilyPolicy,
        ipFamilies,
        newClusterIps,
        ports,
        selector,
        newIngress,
        foreignIngress,
        conditions,
        prefersSameNode,
        externalIps,
        probePort,
        clientAffinity,
        exposure,
        ineffective);
  }

  /**
   * Whether one of these selectors selects the Service. If it has too many labels to read, nothing
   * changes for it: it counts as selected if it has an address, and as not selected otherwise.
   */
  public boolean isSelectedBy(List<LabelSelector> selectors) {
    return Labels.areUnread(labels)
        ? !ingress.isEmpty()
        : LabelSelector.anyMatches(selectors, labels);
  }

  public ObjectRef ref() {
    return new ObjectRef("v1", "Service", key.namespace(), key.name(), uid);
  }

  /** Returns the key under which the Service shares its address, or an empty string. */
  public String sharingKey() {
    return annotations.getOrDefault(
        "metallb.io/allow-shared-ip",
        annotations.getOrDefault("metallb.universe.tf/allow-shared-ip", ""));
  }

  /**
   * Returns whether the node rules can keep all flows of this Service on their pods when its
   * address moves. They keep TCP connections, and UDP flows only if the Service is spread. The
   * answer is false for a Service with so many ports that some may be unknown.
   */
  public boolean keepsFlowsInAMove() {
    Set<String> kept = isSpread() ? Set.of("TCP", "UDP") : Set.of("TCP");
    return exposure.ports().size() < Exposure.MAX_PORTS
        && exposure.ports().values().stream().map(ServicePort::protocol).allMatch(kept::contains);
  }
}
