package io.herald.allocator.allocation;

import io.herald.model.api.EventReason;
import io.herald.model.config.AddressPool;
import io.herald.model.config.PoolPermission;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the foreign addresses that Services ask Herald to announce with {@code
 * herald.io/announce-foreign}: those in {@code spec.externalIPs}, and those that the controller of
 * another load-balancer class has assigned. Each allocation pass creates its own instance.
 *
 * <p>Herald neither allocates nor removes such an address. It announces one only if it is in a
 * pool, and if no other host or conflicting Service uses it. A Service that does not have the
 * address yet needs the pool's permission, and gets none that is remembered for another Service.
 * The address stays with the Service that had it first. An address on a node's interface is
 * announced by that node.
 */
final class ForeignAddresses {

  private record Requested(Service service, IpAddress address) {}

  private final AllocationSettings settings;
  private final PoolIndex pools;
  private final AddressChooser chooser;
  private final AddressTable table;
  private final EventRecorder events;
  private final Map<ServiceKey, List<IpAddress>> announced = new HashMap<>();
  private final Map<ServiceKey, String> refusalReasons = new HashMap<>();

  ForeignAddresses(
      AllocationSettings settings,
      PoolIndex pools,
      AddressChooser chooser,
      AddressTable table,
      EventRecorder events) {
    this.settings = settings;
    this.pools = pools;
    this.chooser = chooser;
    this.table = table;
    this.events = events;
  }

  /**
   * Reserves the addresses that Services ask Herald to announce although it has not allocated them,
   * such as {@code externalIPs}. If several Services want one address and cannot share it, the
   * Service that had it {@code before} keeps it. Otherwise the oldest Service gets it.
   */
  void reserve(
      Collection<Service> services,
      Map<ServiceKey, AllocatedAddresses> allocations,
      Map<ServiceKey, List<IpAddress>> before) {
    List<Requested> requests =
        services.stream()
            .filter(
                service ->
                    service.annotations().containsKey(ServiceAnnotation.ANNOUNCE_FOREIGN.key()))
            .sorted(Comparator.comparing(Service::created).thenComparing(Service::key))
            .flatMap(
                service -> of(service).stream().map(address -> new Requested(service, address)))
            .toList();
    Set<Requested> granted = new HashSet<>();
    for (boolean had : List.of(true, false)) {
      for (Requested requested : requests) {
        ServiceKey key = requested.service().key();
        boolean isRecorded = settings.foreign().holds(key, requested.address());
        if ((isRecorded || before.getOrDefault(key, List.of()).contains(requested.address())) == had
            && (isHeld(allocations.get(key), requested.address())
                || reserve(requested.service(), requested.address(), had))) {
          granted.add(requested);
        }
      }
    }
    requests.stream()
        .filter(granted::contains)
        .forEach(requested -> add(requested.service(), requested.address()));
  }

  private static boolean isHeld(@Nullable AllocatedAddresses allocated, IpAddress address) {
    return allocated != null && allocated.addresses().contains(address);
  }

  private Set<IpAddress> of(Service service) {
    if (!Annotations.announcesForeign(service)) {
      String value =
          service.annotations().getOrDefault(ServiceAnnotation.ANNOUNCE_FOREIGN.key(), "");
      if (!value.isEmpty() && !value.equalsIgnoreCase("false")) {
        refuse(
            service,
            "metadata.annotations." + ServiceAnnotation.ANNOUNCE_FOREIGN.key(),
            "is " + MetalLbFormat.quoted(value),
            "write \"true\", or remove it");
      }
      return Set.of();
    }
    Set<IpAddress> addresses = new LinkedHashSet<>();
    if (service.loadBalancer() && !Allocation.isOurs(service, settings.loadBalancerClass())) {
      addresses.addAll(service.ingress());
    }
    service.externalIps().stream().limit(Service.MAX_EXTERNAL_IPS).forEach(addresses::add);
    if (service.externalIps().size() > Service.MAX_EXTERNAL_IPS) {
      refuse(
          service,
          "spec.externalIPs",
          "has too many addresses, and Herald announces only the first %d"
              .formatted(Service.MAX_EXTERNAL_IPS),
          "remove the other addresses");
    }
    return addresses;
  }

  private boolean reserve(Service service, IpAddress address, boolean had) {
    Choice choice =
        chooser
            .refusalIfLeased(service, address)
            .or(() -> had ? Optional.empty() : chooser.refusalIfReserved(service, address))
            .or(() -> refusalOfNewRequest(service, address))
            .<Choice>map(none -> none)
            .orElseGet(() -> chooser.checkAddresses(service, List.of(address)));
    if (choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      refuse(
          service,
          "",
          "Herald does not announce %s: %s".formatted(address, why.reason()),
          fix(why));
      return false;
    }
    table.reserve(address, service.key(), SharingKey.of(service), service.usedPorts());
    return true;
  }

  /**
   * Returns why a Service cannot get a foreign address that it does not have yet. The plan does not
   * count as proof that it has one, because the plan also lists the addresses that Herald has
   * allocated.
   */
  private Optional<Choice.None> refusalOfNewRequest(Service service, IpAddress address) {
    if (settings.foreign().unrecorded() || settings.foreign().holds(service.key(), address)) {
      return Optional.empty();
    }
    String namespace = service.key().namespace();
    return pools
        .covering(address)
        .filter(pool -> pools.allows(pool, service))
        .filter(pool -> !pool.permissions().grants(PoolPermission.FOREIGN_ADDRESSES, namespace))
        .map(
            pool ->
                new Choice.None(
                    Unassigned.Cause.IMPOSSIBLE_REQUEST,
                    "pool %s does not allow foreign addresses"
                        .formatted(MetalLbFormat.quoted(pool.name())),
                    "have an administrator "
                        + PoolPermission.FOREIGN_ADDRESSES.grant(pool.name(), namespace)))
        .or(() -> refusalIfRemembered(service, address));
  }

  private Optional<Choice.None> refusalIfRemembered(Service service, IpAddress address) {
    ServiceClaims claims = table.claims();
    return claims
        .rememberedForAnother(address, service.key())
        .filter(other -> claims.reservedFor(address).isEmpty() && !table.isUsed(address))
        .map(
            other ->
                new Choice.None(
                    Unassigned.Cause.RESERVED,
                    "it is remembered for " + other,
                    "ask for another address, or have an administrator reserve it for this Service in the pool's annotation "
                        + AddressPool.RESERVATIONS));
  }

  private void add(Service service, IpAddress address) {
    announced.computeIfAbsent(service.key(), unused -> new ArrayList<>()).add(address);
  }

  /**
   * Returns the advice for users when Herald refuses to announce an address that it has not
   * allocated, such as an external IP. The usual advice, such as to request another address, often
   * suits only addresses that Herald allocates.
   */
  private static String fix(Unassigned why) {
    return switch (why.cause()) {
      case OUTSIDE_POOLS -> "add it to an IPAddressPool";
      case POOL_NOT_FOR_SERVICE -> "let spec.serviceAllocation of that pool allow this Service";
      case OCCUPIED -> "remove the address from that host, or give the Service another one";
      default -> why.fix();
    };
  }

  private void refuse(Service service, String field, String what, String fix) {
    String why = events.unmet(service, EventReason.FOREIGN_ADDRESS_REFUSED, field, what, fix);
    refusalReasons.merge(service.key(), why, (one, other) -> one + "; " + other);
  }

  Map<ServiceKey, List<IpAddress>> announced() {
    return announced;
  }

  Map<ServiceKey, String> refusalReasons() {
    return refusalReasons;
  }
}
