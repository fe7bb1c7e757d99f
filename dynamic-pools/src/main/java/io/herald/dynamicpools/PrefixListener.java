package io.herald.dynamicpools;

import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.prefix.PrefixWatch;
import io.herald.dynamicpools.prefix.RouterAdvertisement;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.runtime.threads.ThrottledErrorLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures IPv6 router advertisements on the interfaces that pools ask for, and passes them to one
 * {@link PrefixWatch} per interface. Not thread-safe.
 */
final class PrefixListener {
  private static final Logger log = LoggerFactory.getLogger(PrefixListener.class);

  private final PoolWire wire;
  private final Optional<IpAddress> ownAddress;
  private final Map<String, PrefixWatch> watches = new HashMap<>();
  private final ThrottledErrorLog errors = new ThrottledErrorLog(log);

  PrefixListener(PoolWire wire, Optional<IpAddress> ownAddress) {
    this.wire = wire;
    this.ownAddress = ownAddress;
  }

  /**
   * Processes the router advertisements that have arrived, sends the router solicitations that are
   * due, and returns the advertised prefixes by requested interface name.
   *
   * @param requested the names of the interfaces to watch; an empty name means the interface with
   *     the node's own address
   */
  Map<String, List<ObservedPrefix>> poll(List<String> requested, long now) {
    Map<String, Link> links = new HashMap<>();
    requested.forEach(name -> find(name).ifPresent(link -> links.put(name, link)));
    if (watches.keySet().retainAll(links.values().stream().map(Link::name).toList())) {
      wire.stopListening(RouterAdvertisement.FILTER);
    }
    links.values().forEach(link -> listen(link, now));
    wire.receive(
        RouterAdvertisement.FILTER,
        (link, frame) ->
            RouterAdvertisement.parse(frame)
                .ifPresent(advertisement -> watch(link).onAdvertisement(advertisement, now)));
    Map<String, List<ObservedPrefix>> observedPrefixes = new HashMap<>();
    links.forEach(
        (name, link) -> {
          if (watch(link.name()).onTick(now)) {
            wire.solicitRouters(link);
          }
          observedPrefixes.put(name, watch(link.name()).observedPrefixes());
        });
    return observedPrefixes;
  }

  private Optional<Link> find(String name) {
    return wire.links().stream()
        .filter(Link::carrier)
        .filter(link -> name.isEmpty() ? hasOwnAddress(link) : link.name().equals(name))
        .findFirst();
  }

  private boolean hasOwnAddress(Link link) {
    return link.subnets().stream().anyMatch(own -> ownAddress.equals(Optional.of(own.address())));
  }

  private void listen(Link link, long now) {
    watch(link.name()).updateAddresses(link.subnets(), now);
    try {
      wire.listen(link, RouterAdvertisement.FILTER);
    } catch (IOException e) {
      errors.error(
          "cannot listen for router advertisements on " + link.name(),
          e,
          TimeUnit.MILLISECONDS.toNanos(now));
    }
  }

  private PrefixWatch watch(String link) {
    return watches.computeIfAbsent(link, name -> new PrefixWatch());
  }
}
