package io.herald.model.snapshot;

import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The fields of a Kubernetes Service that the allocator uses. For a type other than {@code
 * LoadBalancer}, only the status that may have to be cleared is kept, unless the Service asks
 * Herald to announce its {@code spec.externalIPs}.
 *
 * @param resourceVersion the version at which the Service was read. A status write fails if the
 *     Service has changed since
 * @param labels the labels, unless they are among the {@code omissions}
 * @param localTrafficOnly whether {@code spec.externalTrafficPolicy} is {@code Local}
 * @param healthCheckNodePort the port of kube-proxy's health check, or 0 if it is not set
 * @param clusterIps the cluster IPs, without the value {@code None}
 * @param ports the ports, unless they are among the {@code omissions}. The list is empty unless the
 *     Service may share or spread its address
 * @param selector the pod selector. It is kept only where it is needed, to check whether Services
 *     with the policy {@code Local} may share an address
 * @param ingress the addresses in {@code status.loadBalancer.ingress}
 * @param foreignIngress whether that field also has entries that are not addresses, such as host
 *     names. The next status write removes them
 * @param conditions Herald's conditions in the status, by type
 * @param prefersSameNode whether {@code spec.trafficDistribution} is {@code PreferSameNode}
 * @param externalIps the {@code spec.externalIPs} if the Service asks Herald to announce them, and
 *     otherwise empty
 * @param probePort the first TCP port, which the forwarding check may probe. It is 0 if there is
 *     none, or if the Service has source ranges or session affinity, or is exempt from probes
 * @param clientAffinity whether {@code spec.sessionAffinity} is {@code ClientIP}
 * @param ineffective a few of the annotations and labels that look like requests to Herald but have
 *     no effect, by their field paths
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
    Map<String, IneffectiveField> ineffective,
    Omissions omissions) {

  /** The maximum number of a Service's {@code spec.externalIPs} that are announced. */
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

  /**
   * Returns whether the Service's condition {@code Spread} is true, which means that its
   * connections are spread over several nodes.
   */
  public boolean isSpread() {
    ServiceCondition spread = conditions.get(ServiceCondition.SPREAD);
    return spread != null && spread.holds();
  }

  /**
   * Returns the message of the Service's status condition of this type, if that condition is
   * present and false.
   */
  public Optional<String> failure(String type) {
    return Optional.ofNullable(conditions.get(type))
        .filter(condition -> !condition.holds())
        .map(ServiceCondition::message);
  }

  /** Returns whether the Service has the annotation {@code herald.io/probe: "true"}. */
  public boolean requestsProbes() {
    return ServiceAnnotation.PROBE.of(this).orElse("").strip().equalsIgnoreCase("true");
  }

  /** Returns the ports together with whether they are complete. */
  public UsedPorts usedPorts() {
    return new UsedPorts(ports, !omissions.ports());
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
        ineffective,
        omissions);
  }

  /**
   * Returns whether the list is empty, or one of its selectors matches the Service's labels. If the
   * Service has too many labels for Herald to keep, the result preserves its current state: it
   * counts as selected if it has an address, and as not selected otherwise.
   */
  public boolean isSelectedBy(List<LabelSelector> selectors) {
    return selectors.isEmpty()
        || (omissions.labels() ? !ingress.isEmpty() : LabelSelector.anyMatches(selectors, labels));
  }

  public ObjectRef ref() {
    return new ObjectRef("v1", "Service", key.namespace(), key.name(), uid);
  }

  /**
   * Returns the value of the annotation {@code allow-shared-ip}, or an empty string if there is
   * none. Services with the same value may share an address.
   */
  public String sharingKey() {
    return ServiceAnnotation.ALLOW_SHARED_IP.of(this).orElse("");
  }
}
