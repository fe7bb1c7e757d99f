package io.herald.speaker.metrics;

import io.herald.actors.replication.ClusterState;
import io.herald.allocator.AllocatorStatus;
import io.herald.announcer.AnnouncerListener;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.problem.Problem;
import io.herald.model.routing.RoutedAddress;
import io.herald.view.SharedProblems;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Collects what this speaker is doing, for the metrics and {@code /state}: the addresses that it
 * announces, its takeovers, address conflicts, and the status of its allocator. Thread-safe.
 */
public final class SpeakerState implements AnnouncerListener {

  /**
   * The longest time between detecting a dead node and taking over its address that is recorded as
   * the duration of a takeover. A later takeover has another cause, and would distort the
   * histogram.
   */
  private static final Duration RECENT = Duration.ofSeconds(30);

  private final ClusterState cluster;
  private final LongSupplier nanoTime;
  private final LongAdder takeovers = new LongAdder();
  private final Map<String, Long> lostAt = new ConcurrentHashMap<>();
  private final ConflictingHosts conflictingHosts = new ConflictingHosts();
  private final PoolTrend trend = new PoolTrend();
  private volatile DoubleConsumer takeoverTimes = seconds -> {};

  private volatile AnnouncerListener takeoverListener = AnnouncerListener.NONE;
  private volatile AllocatorStatus allocator = AllocatorStatus.ELSEWHERE;
  private volatile Supplier<Collection<AnnouncedAddress>> announced = List::of;

  private volatile Supplier<List<RoutedAddress>> routed = List::of;
  private volatile Supplier<List<IpAddress>> forwardedAddresses = List::of;

  public SpeakerState(ClusterState cluster) {
    this(cluster, System::nanoTime);
  }

  SpeakerState(ClusterState cluster, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.nanoTime = nanoTime;
  }

  public ClusterState cluster() {
    return cluster;
  }

  public void allocator(AllocatorStatus next) {
    trend.observe(next.pools(), System.nanoTime());
    allocator = next;
  }

  public void announced(Supplier<Collection<AnnouncedAddress>> next) {
    announced = next;
  }

  public void forwardedAddresses(Supplier<List<IpAddress>> source) {
    forwardedAddresses = source;
  }

  /**
   * Returns the addresses whose connections other nodes may forward to this node with Herald's
   * nftables rules. This node can have clients of these addresses without announcing them.
   */
  public List<IpAddress> forwardedAddresses() {
    return forwardedAddresses.get();
  }

  public void routed(Supplier<List<RoutedAddress>> next) {
    routed = next;
  }

  List<RoutedAddress> routed() {
    return routed.get();
  }

  @Override
  public void stopped(IpAddress address) {
    conflictingHosts.remove(address);
  }

  @Override
  public void nodeDown(String node) {
    lostAt.put(node, nanoTime.getAsLong());
  }

  /**
   * Sets a second listener, to which this object forwards the events {@link #tookOver} and {@link
   * #nodeReturned}.
   */
  public void takeoverListener(AnnouncerListener next) {
    takeoverListener = next;
  }

  @Override
  public void nodeReturned(String node) {
    takeoverListener.nodeReturned(node);
  }

  @Override
  public void tookOver(IpAddress address) {
    takeoverListener.tookOver(address);
    takeovers.increment();
    long now = nanoTime.getAsLong();
    cluster.plan().assignment(address).stream()
        .flatMap(assignment -> assignment.candidates().stream())
        .flatMap(candidate -> Optional.ofNullable(lostAt.get(candidate.node())).stream())
        .mapToLong(at -> now - at)
        .filter(nanos -> nanos <= RECENT.toNanos())
        .min()
        .ifPresent(nanos -> takeoverTimes.accept(nanos / 1e9));
  }

  @Override
  public void conflictDetected(IpAddress address, MacAddress mac) {
    conflictDetected(address, mac, false);
  }

  /** Records another host's frame for an address, and whether that host is a speaker's node. */
  public void conflictDetected(IpAddress address, MacAddress mac, boolean fromSpeaker) {
    conflictingHosts.recordClaim(address, mac, fromSpeaker, nanoTime.getAsLong());
  }

  /**
   * Returns the MAC addresses of the other hosts that have sent ARP or NDP in the last {@link
   * ConflictingHosts#RETENTION} for an address that this node announces.
   */
  Set<MacAddress> competitors(IpAddress address) {
    return conflictingHosts.others(address, this::isSpeaker, nanoTime.getAsLong());
  }

  private boolean isSpeaker(MacAddress mac) {
    return cluster.speakers().values().stream()
        .flatMap(report -> report.links().stream())
        .flatMap(Link::macs)
        .anyMatch(mac::equals);
  }

  /**
   * Returns a problem for each foreign host that answers ARP or NDP for an address that this node
   * announces. Other speakers are left out, because two of them answer briefly whenever an address
   * moves.
   */
  public List<Problem> conflicts(String node) {
    return announced.get().stream()
        .map(AnnouncedAddress::address)
        .flatMap(
            address ->
                competitors(address).stream()
                    .filter(mac -> !isSpeaker(mac))
                    .map(
                        mac ->
                            SharedProblems.addressConflict(
                                node, address.toString(), mac.toString())))
        .toList();
  }

  PoolTrend trend() {
    return trend;
  }

  /** Sets the listener that receives the duration of each takeover in seconds. */
  void takeoverTimes(DoubleConsumer listener) {
    takeoverTimes = listener;
  }

  public AllocatorStatus allocator() {
    return allocator;
  }

  public long takeovers() {
    return takeovers.sum();
  }

  public List<AnnouncedAddress> announced() {
    return announced.get().stream()
        .sorted(Comparator.comparing(AnnouncedAddress::address))
        .toList();
  }
}
