package io.herald.kubernetes.watch;

import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The memory {@link Budget} for cached Services. A LoadBalancer Service that has an address, or
 * that the allocator already knows, is never dropped, because its address would then seem free.
 */
record ServiceBudget(HeapShares heap) implements Budget<ServiceKey, Service> {
  private static final int BYTES_PER_SERVICE = 900;

  /** The estimated memory that one Service address takes in all of the allocator's data. */
  private static final int BYTES_PER_ADDRESS = 4000;

  /** The most addresses of one IP family that {@code herald.io/addresses} can request. */
  private static final int MAX_ADDRESSES = 16;

  /**
   * The longest value of a {@code herald.io/} annotation that stays cached when a Service is
   * stripped to its essential fields to save memory.
   */
  private static final int MAX_SHORT_VALUE = 63;

  @Override
  public long bytesPerNamespace() {
    return heap.servicesPerNamespace();
  }

  @Override
  public long totalBytes() {
    return heap.services();
  }

  @Override
  public void onUse(long bytes) {
    heap.setUsedByServices(bytes);
  }

  @Override
  public String namespace(ServiceKey key) {
    return key.namespace();
  }

  @Override
  public long bytes(Service service) {
    Stream<String> texts =
        Stream.of(
                service.annotations().values().stream(),
                service.loadBalancerClass().stream(),
                service.loadBalancerIp().stream(),
                service.conditions().values().stream().map(condition -> condition.message()),
                service.ineffective().values().stream()
                    .flatMap(field -> Stream.of(field.subject(), field.subject(), field.fix())))
            .flatMap(stream -> stream);
    return BYTES_PER_SERVICE
        + texts.mapToLong(text -> 60 + 2L * text.length()).sum()
        + Budget.bytesOfLabels(service.labels())
        + Budget.bytesOfLabels(service.selector())
        + 120L * (service.ports().size() + service.exposure().ports().size())
        + 80L * service.exposure().sourceRanges().size()
        + (long) BYTES_PER_ADDRESS * addresses(service);
  }

  /** Returns how many addresses the Service has or asks for. */
  private static int addresses(Service service) {
    String count =
        service.annotations().getOrDefault(ServiceAnnotation.ADDRESSES.key(), "").strip();
    int perFamily =
        count.matches("[0-9]{1,3}") ? Math.min(Integer.parseInt(count), MAX_ADDRESSES) : 1;
    int requested =
        service.loadBalancer() && !service.omissions().overBudget()
            ? Math.max(1, perFamily) * service.clusterIps().size()
            : 0;
    return Math.max(requested, service.ingress().size()) + service.externalIps().size();
  }

  @Override
  public boolean isNeeded(Service service, boolean wasKept) {
    return (service.loadBalancer() && (wasKept || !service.ingress().isEmpty()))
        || !service.externalIps().isEmpty()
        || service.key().equals(ServiceKey.API_SERVER);
  }

  /**
   * Returns a copy of a LoadBalancer Service with only the fields that it needs to keep its
   * addresses, to save memory. MetalLB's annotations that request specific addresses or a pool are
   * removed, because an address that is already assigned does not depend on them.
   */
  @Override
  public Optional<Service> minimum(Service service) {
    if (!service.loadBalancer()) {
      return Optional.empty();
    }
    Map<String, String> annotations = new HashMap<>(service.annotations());
    annotations.entrySet().removeIf(entry -> !isKept(entry.getKey(), entry.getValue()));

    return Optional.of(
        new Service(
            service.key(),
            service.uid(),
            service.resourceVersion(),
            service.created(),
            Map.of(),
            annotations,
            true,
            service.loadBalancerClass(),
            Optional.empty(),
            service.localTrafficOnly(),
            service.healthCheckNodePort(),
            service.ipFamilyPolicy(),
            service.ipFamilies(),
            service.clusterIps(),
            List.of(),
            service.selector(),
            service.ingress(),
            service.foreignIngress(),
            service.conditions(),
            service.prefersSameNode(),
            List.of(),
            service.probePort(),
            service.clientAffinity(),
            new Exposure(
                Map.of(),
                service.exposure().restricted(),
                List.of(),
                service.exposure().selector(),
                service.exposure().probed()),
            Map.of(),
            Omissions.OVER_BUDGET));
  }

  private static boolean isKept(String annotation, String value) {
    return ServiceAnnotation.ALLOW_SHARED_IP.keys().contains(annotation)
        || ServiceAnnotation.ALLOCATED_FROM.keys().contains(annotation)
        || (annotation.startsWith("herald.io/") && value.length() <= MAX_SHORT_VALUE);
  }
}
