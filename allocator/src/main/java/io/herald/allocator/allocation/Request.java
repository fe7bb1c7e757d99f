package io.herald.allocator.allocation;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.SpecialAddresses;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The addresses and the pool that a Service requests in its spec and annotations.
 *
 * @param addresses the addresses requested by name, at most one of each IP family; empty if any
 *     address will do
 * @param additional further addresses requested by name, if the Service wants several per family
 * @param problem why the request is invalid; empty if it is valid
 */
record Request(
    List<IpAddress> addresses,
    List<IpAddress> additional,
    Optional<String> pool,
    Optional<Choice.None> problem) {

  private static final String ANNOTATION = ServiceAnnotation.LOAD_BALANCER_IPS.key();

  private static final String ONE_OF_EACH =
      "give one address, or one IPv4 and one IPv6 address, in " + AddressChooser.WHERE_REQUESTED;

  Request {
    addresses = List.copyOf(addresses);
    additional = List.copyOf(additional);
  }

  /**
   * Returns a copy in which an address that the Service has comes first in its family. The Service
   * then keeps that one, even if it cannot get an address that it lists earlier.
   */
  Request keeping(List<IpAddress> current) {
    if (additional.isEmpty()) {
      return this;
    }
    return of(
        Stream.concat(addresses.stream(), additional.stream())
            .sorted(Comparator.comparing(address -> !current.contains(address)))
            .toList(),
        pool);
  }

  Request only(IpAddress address) {
    return new Request(List.of(address), List.of(), pool, problem);
  }

  /**
   * Returns a copy in which each requested IPv6 suffix, such as {@code ::1000}, is completed with
   * the current prefix of its pool.
   */
  Request withPrefixes(PoolIndex pools, Service service) {
    UnaryOperator<IpAddress> complete =
        address ->
            pools
                .ofSuffix(address, service, pool)
                .flatMap(found -> found.network().successorOf(address))
                .orElse(address);
    return new Request(
        addresses.stream().map(complete).toList(),
        additional.stream().map(complete).toList(),
        pool,
        problem);
  }

  static Request of(Service service) {
    Optional<String> pool = Annotations.addressPool(service);
    Optional<String> annotation = Annotations.loadBalancerIps(service);
    Optional<String> field = service.loadBalancerIp().filter(text -> !text.isEmpty());
    if (annotation.isPresent() && field.isPresent()) {
      return invalid(
          "service can not have both " + ANNOTATION + " and svc.Spec.LoadBalancerIP",
          "remove spec.loadBalancerIP or the annotation",
          pool);
    }
    return annotation
        .map(text -> parseList(service, text, pool))
        .or(() -> field.map(text -> parseField(text.strip(), pool)))
        .orElseGet(() -> new Request(List.of(), List.of(), pool, Optional.empty()));
  }

  /**
   * Returns the path of the Service's field that an allocation error should name: the field that
   * requests addresses, or else the annotation that requests a pool, or else {@code spec.type}.
   */
  static String field(Service service) {
    if (service.loadBalancerIp().filter(text -> !text.isEmpty()).isPresent()) {
      return "spec.loadBalancerIP";
    }
    if (Annotations.loadBalancerIps(service).isPresent()) {
      return Annotations.path(service, ServiceAnnotation.LOAD_BALANCER_IPS);
    }
    return Annotations.addressPool(service).isPresent()
        ? Annotations.path(service, ServiceAnnotation.ADDRESS_POOL)
        : "spec.type";
  }

  private static Request parseField(String text, Optional<String> pool) {
    return IpAddress.tryParse(text)
        .map(address -> possible(List.of(address), "spec.loadBalancerIP", pool))
        .orElseGet(() -> unreadable("spec.loadBalancerIP " + MetalLbFormat.quoted(text), pool));
  }

  private static Request parseList(Service service, String text, Optional<String> pool) {
    List<IpAddress> addresses = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      Optional<IpAddress> address = IpAddress.tryParse(item.strip());
      if (address.isEmpty()) {
        return unreadable(ANNOTATION + ": " + MetalLbFormat.quoted(text), pool);
      }
      addresses.add(address.get());
    }
    if (IpStack.of(addresses).isEmpty()) {
      long named =
          Arrays.stream(IpFamily.values())
              .mapToLong(family -> AdditionalAddresses.count(addresses, family))
              .max()
              .orElseThrow();
      if (Annotations.addresses(service).isEmpty() && named > AdditionalAddresses.MAX_ADDRESSES) {
        return invalid(
            "%s names %d addresses of one family".formatted(ANNOTATION, named),
            "name at most " + AdditionalAddresses.MAX_ADDRESSES,
            pool);
      }
      if (Annotations.addresses(service).isPresent()
          && named > AdditionalAddresses.requestedCount(service).orElse(0)) {
        return invalid(
            "%s names %d addresses of one family".formatted(ANNOTATION, named),
            "ask for at least as many in " + ServiceAnnotation.ADDRESSES.key() + ", or name fewer",
            pool);
      }
    }
    return possible(addresses, "the annotation " + ANNOTATION, pool);
  }

  /**
   * Returns a request for these addresses. The request is invalid if one of them is an address that
   * no host can use, such as a multicast address.
   *
   * @param where the field that names the addresses, for the error message
   */
  private static Request possible(List<IpAddress> addresses, String where, Optional<String> pool) {
    for (IpAddress address : addresses) {
      Optional<SpecialAddresses> special =
          SpecialAddresses.of(address).filter(specialAddresses -> !specialAddresses.isUsable());
      if (special.isPresent()) {
        return invalid(
            MetalLbFormat.quoted(address)
                + " "
                + special.get().meaning()
                + ", and no Service can have it",
            "remove " + where + ", and the Service gets an address of a pool",
            pool);
      }
    }
    return of(addresses, pool);
  }

  private static Request of(List<IpAddress> addresses, Optional<String> pool) {
    Set<IpFamily> families = EnumSet.noneOf(IpFamily.class);
    List<IpAddress> first = new ArrayList<>();
    List<IpAddress> additional = new ArrayList<>();
    for (IpAddress address : new LinkedHashSet<>(addresses)) {
      (families.add(address.family()) ? first : additional).add(address);
    }
    return new Request(first, additional, pool, Optional.empty());
  }

  private static Request unreadable(String what, Optional<String> pool) {
    return invalid("invalid " + what, ONE_OF_EACH, pool);
  }

  private static Request invalid(String error, String fix, Optional<String> pool) {
    return new Request(
        List.of(),
        List.of(),
        pool,
        Optional.of(
            new Choice.None(
                Unassigned.Cause.IMPOSSIBLE_REQUEST,
                "invalid requested loadbalancer IPs: " + error,
                fix)));
  }
}
