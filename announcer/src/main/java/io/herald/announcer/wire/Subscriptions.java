package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Has the interfaces receive the requests for the addresses that matter to this node. Thread-safe.
 */
final class Subscriptions {
  private final LinkPorts ports;
  private final Executor monitor;
  private final Predicate<IpAddress> isAnnounced;
  private final Set<IpAddress> standbys = ConcurrentHashMap.newKeySet();

  /** Used only on the monitor's thread. */
  private Set<IpAddress> standIns = Set.of();

  /** {@code monitor} is the thread that owns the interfaces. */
  Subscriptions(LinkPorts ports, Executor monitor, Predicate<IpAddress> isAnnounced) {
    this.ports = ports;
    this.monitor = monitor;
    this.isAnnounced = isAnnounced;
  }

  /** Each call needs its own call of {@link #remove}. */
  void add(IpAddress address) {
    monitor.execute(() -> ports.listenFor(address));
  }

  void remove(IpAddress address) {
    monitor.execute(() -> ignore(address));
  }

  boolean isStandby(IpAddress address) {
    return standbys.contains(address);
  }

  void updateStandbys(Set<IpAddress> next) {
    for (IpAddress address : next) {
      if (standbys.add(address)) {
        add(address);
      }
    }
    for (IpAddress address : standbys) {
      if (!next.contains(address) && standbys.remove(address)) {
        remove(address);
      }
    }
  }

  void updateStandIns(Set<IpAddress> next) {
    monitor.execute(
        () -> {
          next.stream().filter(address -> !standIns.contains(address)).forEach(ports::listenFor);
          standIns.stream().filter(address -> !next.contains(address)).forEach(this::ignore);
          standIns = next;
        });
  }

  private void ignore(IpAddress address) {
    ports.ignore(address);
    if (!isAnnounced.test(address) && !standbys.contains(address)) {
      ports.open().forEach(port -> port.clients().forget(address));
    }
  }
}
