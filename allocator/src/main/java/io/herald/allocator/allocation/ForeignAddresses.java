package io.herald.allocator.allocation;

import io.herald.actors.api.Event;
import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Announces addresses that Services have from elsewhere, on request. Herald neither gives nor takes
 * them, and announces only what its pools contain and nobody else uses. Used in one pass.
 */
final class ForeignAddresses {

  private final AllocationSettings settings;
  private final Chooser chooser;
  private final AddressTable table;
  private final EventBook events;
  private final Map<ServiceKey, List<IpAddress>> announced = new HashMap<>();
  private final Map<ServiceKey, String> refused = new HashMap<>();

  ForeignAddresses(
      AllocationSettings settings, Chooser chooser, AddressTable table, EventBook events) {
    this.settings = settings;
    this.chooser = chooser;
    this.table = table;
    this.events = events;
  }

  /** Takes those that may be announced, the oldest Service first. */
  void take(Collection<Service> services, Map<ServiceKey, Holding> holdings) {
    services.stream()
        .filter(service -> service.annotations().containsKey(Annotations.ANNOUNCE_FOREIGN))
        .sorted(Comparator.comparing(Service::created).thenComparing(Service::key))
        .forEach(
            service -> {
              Holding holding = holdings.get(service.key());
              for (IpAddress address : of(service)) {
                if (holding != null && holding.addresses().contains(address)) {
                  add(service, address);
                } else {
                  take(service, address);
                }
              }
            });
  }

  private Set<IpAddress> of(Service service) {
    if (!Annotations.announcesForeign(service)) {
      String value = service.annotations().getOrDefault(Annotations.ANNOUNCE_FOREIGN, "");
      if (!value.isEmpty() && !value.equalsIgnoreCase("false")) {
        refuse(
            service,
            "metadata.annotations.%s is %s; write \"true\", or remove it"
                .formatted(Annotations.ANNOUNCE_FOREIGN, Texts.quoted(value)));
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
          "spec.externalIPs has more than %d addresses, and only these are announced; use fewer"
              .formatted(Service.MAX_EXTERNAL_IPS));
    }
    return addresses;
  }

  private void take(Service service, IpAddress address) {
    Choice choice = chooser.judge(service, List.of(address));
    if (choice instanceof Choice.None none) {
      Unassigned why = Unassigned.of(service, none);
      refuse(
          service,
          "Herald does not announce %s: %s; %s".formatted(address, why.reason(), fix(why)));
    } else {
      table.take(address, service.key(), SharingKey.of(service), service.ports());
      add(service, address);
    }
  }

  private void add(Service service, IpAddress address) {
    announced.computeIfAbsent(service.key(), unused -> new ArrayList<>()).add(address);
  }

  /** The other fixes are for Services that ask Herald for an address. */
  private static String fix(Unassigned why) {
    return switch (why.cause()) {
      case OUTSIDE_POOLS -> "add it to an IPAddressPool";
      case POOL_NOT_FOR_SERVICE -> "let the pool's serviceAllocation allow this Service";
      case OCCUPIED -> "only one may have it";
      default -> why.fix();
    };
  }

  private void refuse(Service service, String why) {
    events.lasts(service, Event.Type.WARNING, "ForeignAddressRefused", why);
    refused.merge(service.key(), why, (one, other) -> one + "; " + other);
  }

  Map<ServiceKey, List<IpAddress>> announced() {
    return announced;
  }

  Map<ServiceKey, String> refused() {
    return refused;
  }
}
