package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.AddressSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Tracks the addresses whose ARP and NDP frames this node has to receive: those that it announces,
 * probes, stands in for or is a standby for. Each change is passed to {@link LinkPorts}, which
 * adjusts the capture filter and the multicast groups. Thread-safe.
 */
final class Subscriptions {
  private final LinkPorts ports;
  private final Executor monitor;
  private final Predicate<IpAddress> isAnnounced;
  private volatile AddressSet standbys = AddressSet.EMPTY;

  /**
   * The addresses that this speaker answers for on behalf of other nodes. Only the thread of {@code
   * LinkMonitor} uses this field.
   */
  private Set<IpAddress> standIns = Set.of();

  /**
   * Creates an empty set of subscriptions. The executor {@code monitor} runs tasks on the thread of
   * {@code LinkMonitor}, the only one that may change {@code ports}.
   */
  Subscriptions(LinkPorts ports, Executor monitor, Predicate<IpAddress> isAnnounced) {
    this.ports = ports;
    this.monitor = monitor;
    this.isAnnounced = isAnnounced;
  }

  /**
   * Starts, asynchronously, to receive the ARP or NDP frames for {@code address}. Calls are
   * counted, and each is undone by one call of {@link #remove}.
   */
  void add(IpAddress address) {
    monitor.execute(() -> ports.listenFor(address));
  }

  void remove(IpAddress address) {
    monitor.execute(() -> ignore(address));
  }

  boolean isStandby(IpAddress address) {
    return standbys.contains(address);
  }

  synchronized void updateStandbys(AddressSet next) {
    AddressSet before = standbys;
    standbys = next;
    next.minus(before).forEach(this::add);
    before.minus(next).forEach(this::remove);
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
    ports.stopListeningFor(address);
    if (!isAnnounced.test(address) && !standbys.contains(address)) {
      ports.openPorts().forEach(port -> port.clients().forget(address));
    }
  }
}
