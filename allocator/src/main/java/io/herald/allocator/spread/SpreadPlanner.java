package io.herald.allocator.spread;

import io.herald.actors.config.BgpPeer;
import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceCondition;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.SpreadAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the spreading table and the condition {@code Spread} of each Service. An address starts
 * inactive, so that all nodes have its rules before the first packet is passed to them. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
public final class SpreadPlanner {
  /** How long activation waits for all verified nodes to confirm their rules. */
  static final Duration LOADING_TIMEOUT = Duration.ofSeconds(10);

  /** After this time a path that is not verified is reported. */
  static final Duration VERIFICATION_TIMEOUT = Duration.ofSeconds(20);

  /**
   * Speakers skip a dead node by themselves. The table waits this long, to outlast a false alarm.
   */
  static final Duration DOWN_DELAY = Duration.ofSeconds(5);

  /** How long the connections of a node that is down wait for it before they are reset. */
  static final Duration DOWN_GRACE = Duration.ofSeconds(30);

  private static final ServiceCondition SPREAD =
      new ServiceCondition(
          ServiceCondition.SPREAD,
          true,
          "PathVerified",
          "connections are spread over the nodes that can serve them");

  /**
   * The result of one pass.
   *
   * @param conditions the condition of each Service that should have one
   * @param waiting whether the result will change with time alone
   */
  public record Result(
      List<SpreadAddress> table, Map<ServiceKey, ServiceCondition> conditions, boolean waiting) {}

  private final boolean ignoreExcludeLabel;
  private final Timers<String> silentTimers = new Timers<>();
  private final Timers<String> downTimers = new Timers<>();
  private final Timers<IpAddress> loadingTimers = new Timers<>();
  private final Timers<IpAddress> unverifiedTimers = new Timers<>();
  private Map<IpAddress, SpreadAddress> table = new TreeMap<>();

  /** Continues from the table of an earlier term. */
  public SpreadPlanner(List<SpreadAddress> earlier, boolean ignoreExcludeLabel) {
    this.ignoreExcludeLabel = ignoreExcludeLabel;
    earlier.forEach(entry -> table.put(entry.address(), entry));
  }

  /** Makes one pass over all Services. */
  public Result plan(SpreadInput input, long now) {
    Pass pass = new Pass(input, now);
    Request.in(input).forEach(pass::decide);
    for (Service service : input.snapshot().services().values()) {
      if (Request.isInvalid(service)) {
        pass.conditions.put(service.key(), Fallback.invalid(service).condition());
      }
    }
    table = pass.next;
    boolean waiting =
        Stream.of(silentTimers, downTimers, loadingTimers, unverifiedTimers)
            .map(Timers::endPass)
            .toList()
            .contains(true);
    return new Result(List.copyOf(table.values()), pass.conditions, waiting);
  }

  private final class Pass {
    final Map<IpAddress, SpreadAddress> next = new TreeMap<>();
    final Map<ServiceKey, ServiceCondition> conditions = new HashMap<>();
    private final ClusterSnapshot snapshot;
    private final long now;
    private final SpreadNodes nodes;
    private final Segments segments;
    private final Optional<Fallback> notEnabled;
    private final List<IpAddress> routers;

    Pass(SpreadInput input, long now) {
      this.now = now;
      snapshot = input.snapshot();
      Set<String> dead =
          input.down().stream()
              .filter(node -> silentTimers.hasLasted(node, DOWN_DELAY, now))
              .collect(Collectors.toSet());
      nodes = new SpreadNodes(input, dead, ignoreExcludeLabel);
      segments = new Segments(nodes.speakers(), snapshot.nodes());
      notEnabled = nodes.withoutDataPath().map(Fallback::notEnabled);
      routers =
          snapshot.configuration().stream()
              .flatMap(configuration -> configuration.bgp().peers().stream())
              .map(BgpPeer::neighbour)
              .filter(BgpPeer.Neighbour.At.class::isInstance)
              .map(peer -> ((BgpPeer.Neighbour.At) peer).address())
              .toList();
    }

    void decide(Request request) {
      IpAddress address = request.address();
      Optional<SpreadAddress> previous = Optional.ofNullable(table.get(address));
      SortedMap<String, LinkSelection> announcers = new TreeMap<>(request.announcers());
      announcers.keySet().removeIf(node -> !nodes.isUp(node, address.family()));
      if (announcers.isEmpty()) {
        // A standby may have taken over already, and it needs the rules.
        previous.ifPresent(entry -> next.put(address, entry));
        report(
            request,
            Optional.of(Fallback.NOT_ANNOUNCED.condition())
                .filter(unused -> request.announcers().isEmpty()));
        return;
      }
      SortedMap<String, Segments.Port> ports = segments.of(address, announcers, routers);
      Optional<Fallback> obstacle = obstacle(request, announcers.keySet(), ports);
      if (obstacle.isPresent() && previous.isEmpty()) {
        report(request, obstacle.map(Fallback::condition));
        return;
      }
      Division division =
          new Division(
              request,
              announcers.keySet(),
              ports,
              nodes,
              snapshot,
              previous,
              recentlyDown(previous));
      Optional<String> pending = division.unverifiedAnnouncer();
      boolean active =
          obstacle.isEmpty()
              && (previous.filter(SpreadAddress::active).isPresent()
                  || (pending.isEmpty()
                      && (!division.isAnyLoading()
                          || loadingTimers.hasLasted(address, LOADING_TIMEOUT, now))));
      SpreadAddress entry = division.entry(active);
      next.put(address, previous.filter(entry::equals).orElse(entry));
      Optional<Fallback> fallback =
          obstacle.or(
              () ->
                  pending
                      .filter(
                          node -> unverifiedTimers.hasLasted(address, VERIFICATION_TIMEOUT, now))
                      .map(Fallback::unverified));
      report(
          request,
          fallback
              .map(Fallback::condition)
              .or(() -> Optional.of(SPREAD).filter(unused -> active && pending.isEmpty())));
    }

    private Optional<Fallback> obstacle(
        Request request, Set<String> announcers, Map<String, Segments.Port> ports) {
      return notEnabled
          .or(
              () ->
                  request.services().stream()
                      .filter(service -> !Request.isWanted(service))
                      .findFirst()
                      .map(other -> Fallback.shared(request.address(), other)))
          .or(
              () ->
                  announcers.stream()
                      .flatMap(
                          node ->
                              nodes
                                  .problem(node)
                                  .map(problem -> Fallback.unsupported(node, problem))
                                  .stream())
                      .findFirst())
          .or(() -> Optional.of(Fallback.NO_SEGMENT).filter(unused -> ports.size() < 2));
    }

    private Set<String> recentlyDown(Optional<SpreadAddress> previous) {
      return previous.stream()
          .flatMap(
              entry ->
                  entry.backends().stream()
                      .map(Backend::node)
                      .filter(node -> !nodes.isUp(node, entry.address().family())))
          .filter(node -> !downTimers.hasLasted(node, DOWN_GRACE, now))
          .collect(Collectors.toSet());
    }

    /** Without a new condition a Service keeps its own. Of several addresses, a fallback wins. */
    private void report(Request request, Optional<ServiceCondition> condition) {
      for (Service service : request.services()) {
        if (Request.isWanted(service)) {
          condition
              .or(() -> Optional.ofNullable(service.conditions().get(ServiceCondition.SPREAD)))
              .ifPresent(
                  shown ->
                      conditions.merge(
                          service.key(), shown, (one, other) -> one.holds() ? other : one));
        }
      }
    }
  }
}
