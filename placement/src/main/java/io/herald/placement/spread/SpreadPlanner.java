package io.herald.placement.spread;

import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import io.herald.placement.owners.PlacementSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the table of spread addresses, which tells the speakers' nftables rules how to divide
 * each address's connections among the nodes, and the condition {@code Spread} of each Service. It
 * does no I/O.
 *
 * <p>An address starts inactive, so that all nodes have its nftables rules before the first packet
 * is passed to them. It becomes active when the announcing nodes are verified (see {@link
 * VerifiedPaths}) and all nodes have confirmed their rules, for which it waits up to {@link
 * #LOADING_TIMEOUT}. If an announcing node fails its probes, or only one node remains, the address
 * works as it does without spreading.
 *
 * <p>Not thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class SpreadPlanner {
  /**
   * The longest wait before an address is spread although some nodes are not ready. A node is ready
   * when probes have shown that it can handle the address's packets, and it has confirmed that it
   * has loaded its nftables rules.
   */
  static final Duration LOADING_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long a node must be down before its share of the connections is reassigned. The speakers
   * skip a dead node by themselves meanwhile, so the allocator can afford to wait out a false
   * alarm.
   */
  static final Duration DOWN_DELAY = Duration.ofSeconds(5);

  /**
   * How much longer than {@code silent-node-timeout} a dead node stays in the table of spread
   * addresses. Speakers pass the node's packets to it until that timeout, so that its connections
   * survive a short outage, and their timers may start later than the allocator's.
   */
  private static final Duration LISTING_MARGIN = Duration.ofSeconds(25);

  /**
   * How long a node's probes, which imitate a client's packets, have already been failing when its
   * speaker reports the failure. This time counts towards {@code silent-node-timeout}, after which
   * the node's connections are reset.
   */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);

  /**
   * The most nodes for which the message of the condition {@code Spread} explains why they get no
   * connections.
   */
  private static final int MAX_CAUSES = 3;

  private static final ServiceCondition FULLY_SPREAD =
      new ServiceCondition(
          ServiceCondition.SPREAD,
          true,
          "PathVerified",
          "connections are spread over the nodes that can serve them");

  private record Absence(IpAddress address, String node) {}

  /**
   * The result of one run of the planner.
   *
   * @param table the entry of each spread address, to be replicated to the speakers
   * @param conditions the condition {@code Spread} of each Service that should have one
   * @param waiting whether a timer is running, so that the planner must run again even if its input
   *     stays the same
   * @param leftOut for each Service with a spread address, why some nodes get no connections
   */
  public record Result(
      List<SpreadAddress> table,
      Map<ServiceKey, ServiceCondition> conditions,
      boolean waiting,
      Map<ServiceKey, List<String>> leftOut) {}

  private final PlacementSettings settings;
  private final SpreadSettings spread;
  private final StateTimers<String> silentTimers = new StateTimers<>();
  private final StateTimers<Absence> downTimers = new StateTimers<>();
  private final StateTimers<IpAddress> loadingTimers = new StateTimers<>();
  private final SearchWidth widths = new SearchWidth();
  private Map<IpAddress, SpreadAddress> table = new TreeMap<>();

  /**
   * Creates a planner that continues from the table of spread addresses that the previous allocator
   * has published, so that open connections stay on their nodes.
   */
  public SpreadPlanner(
      List<SpreadAddress> earlier, PlacementSettings settings, SpreadSettings spread) {
    this.settings = settings;
    this.spread = spread;
    earlier.forEach(entry -> table.put(entry.address(), entry));
  }

  /**
   * Computes the next table of spread addresses and the Services' conditions {@code Spread} from
   * the current state of the cluster.
   */
  public Result plan(SpreadInput input, long now) {
    List<SpreadRequest> requests = SpreadRequest.findAll(input);
    Pass pass = new Pass(input, requests, now);
    requests.forEach(pass::decide);
    for (Service service : input.snapshot().services().values()) {
      if (SpreadRequest.isInvalid(service)) {
        pass.conditions.put(service.key(), NotSpreadReason.invalid(service).condition());
      }
    }
    table = pass.next;
    boolean waiting =
        Stream.of(silentTimers, downTimers, loadingTimers)
            .map(StateTimers::endPass)
            .toList()
            .contains(true);
    boolean settling = widths.endPass(table.keySet(), now);
    return new Result(
        List.copyOf(table.values()), pass.conditions, waiting || settling, pass.leftOut);
  }

  private final class Pass {
    final Map<IpAddress, SpreadAddress> next = new TreeMap<>();
    final Map<ServiceKey, ServiceCondition> conditions = new HashMap<>();
    final Map<ServiceKey, List<String>> leftOut = new HashMap<>();
    private final ClusterSnapshot snapshot;
    private final long now;
    private final SpreadNodes nodes;
    private final PodNetworks pods;
    private final Segments segments;
    private final Optional<NotSpreadReason> notEnabled;
    private final List<IpAddress> routers;

    Pass(SpreadInput input, List<SpreadRequest> requests, long now) {
      this.now = now;
      snapshot = input.snapshot();
      Set<String> dead =
          input.down().stream()
              .filter(node -> silentTimers.hasLasted(node, DOWN_DELAY, now))
              .collect(Collectors.toSet());
      nodes = new SpreadNodes(input, dead, settings);
      pods = new PodNetworks(requests, nodes, snapshot);
      segments = new Segments(nodes.speakers(), snapshot.nodes());
      notEnabled =
          (spread.enabled() ? nodes.withoutDataPath() : Optional.of(settings.node()))
              .map(NotSpreadReason::notEnabled);
      routers =
          snapshot.configuration().stream()
              .flatMap(configuration -> configuration.bgp().peers().stream())
              .map(BgpPeer::neighbor)
              .filter(BgpPeer.Neighbor.At.class::isInstance)
              .map(peer -> ((BgpPeer.Neighbor.At) peer).address())
              .toList();
    }

    void decide(SpreadRequest request) {
      IpAddress address = request.address();
      Optional<SpreadAddress> previous = Optional.ofNullable(table.get(address));
      SortedMap<String, LinkSelection> announcers = new TreeMap<>(request.announcers());
      announcers.keySet().removeIf(node -> !nodes.isUp(node, address.family()));
      if (announcers.isEmpty()) {
        // No announcing node is up. Keep the address's previous entry, because a standby may have
        // taken over already, and needs the nftables rules to find the open connections.
        previous.ifPresent(entry -> next.put(address, entry));
        recordCondition(
            request,
            Optional.of(NotSpreadReason.NOT_ANNOUNCED.condition())
                .filter(unused -> request.announcers().isEmpty()));
        return;
      }
      SortedMap<String, Segments.Attachment> segment = segments.of(address, announcers, routers);
      Optional<NotSpreadReason> unmet = unmetRequirement(request, announcers.keySet(), segment);
      if (unmet.isPresent() && previous.isEmpty()) {
        recordCondition(request, unmet.map(NotSpreadReason::condition));
        return;
      }
      Set<String> announcing = announcers.keySet();
      VerifiedPaths paths =
          new VerifiedPaths(request, announcing, segment, nodes, pods, previous, unmet.isEmpty());
      NodeShares shares =
          new NodeShares(
              request,
              announcing,
              paths,
              nodes,
              snapshot,
              previous,
              node -> mayStillReturn(node, address));
      Optional<NotSpreadReason> notSpread =
          unmet.or(
              () ->
                  announcing.stream()
                      .filter(paths::hasFailed)
                      .findFirst()
                      .map(
                          node ->
                              paths.exclusionReason(node).orElse(NotSpreadReason.verifying(node))));
      Optional<String> pending =
          announcing.stream().filter(node -> !paths.isVerified(node)).findFirst();
      boolean active =
          notSpread.isEmpty()
              && (previous.filter(SpreadAddress::active).isPresent()
                  || (pending.isEmpty()
                      && (!shares.isAnyLoading()
                          || loadingTimers.hasLasted(address, LOADING_TIMEOUT, now))));
      boolean bypassed = active ? pending.isPresent() : announcing.size() > 1;
      SpreadAddress entry = widths.apply(shares.entry(active), previous, bypassed, now);
      next.put(address, previous.filter(entry::equals).orElse(entry));
      ServiceCondition condition =
          active && pending.isEmpty()
              ? condition(request, entry, shares, paths)
              : notSpread
                  .orElseGet(() -> NotSpreadReason.verifying(pending.orElse(announcers.firstKey())))
                  .condition();
      recordCondition(request, Optional.of(condition));
    }

    /**
     * Returns whether a node that packets cannot reach may still return with its connections,
     * because {@code silent-node-timeout} has not passed yet. The first call starts the timer. The
     * node is either down, or it is up and its path probes fail.
     */
    private boolean mayStillReturn(String node, IpAddress address) {
      Duration wait =
          nodes.isUp(node, address.family())
              ? spread.silentNodeTimeout().minus(PROBE_TIMEOUT)
              : spread.silentNodeTimeout().plus(LISTING_MARGIN);
      return !downTimers.hasLasted(new Absence(address, node), wait, now);
    }

    /**
     * Returns the condition {@code Spread} for an address whose spreading is active. The condition
     * is false if fewer than two nodes get connections because others have failed or are still
     * being probed. Otherwise it is true, and its message names the nodes that are left out.
     */
    private ServiceCondition condition(
        SpreadRequest request, SpreadAddress entry, NodeShares shares, VerifiedPaths paths) {
      List<NotSpreadReason> causes =
          shares.eligible().stream().flatMap(node -> paths.exclusionReason(node).stream()).toList();
      if (entry.backends().stream().filter(Backend::isActive).count() < 2) {
        Optional<NotSpreadReason> cause =
            Stream.concat(
                    causes.stream(),
                    shares.eligible().stream()
                        .filter(shares::isPending)
                        .map(NotSpreadReason::verifying))
                .findFirst();
        if (cause.isPresent()) {
          return cause.get().condition();
        }
      }
      List<String> reasons =
          causes.stream().limit(MAX_CAUSES).map(NotSpreadReason::message).toList();
      if (reasons.isEmpty()) {
        return FULLY_SPREAD;
      }
      request.services().forEach(service -> leftOut.putIfAbsent(service.key(), reasons));
      String more =
          causes.size() > MAX_CAUSES ? "; and " + (causes.size() - MAX_CAUSES) + " more" : "";
      return new ServiceCondition(
          ServiceCondition.SPREAD,
          true,
          FULLY_SPREAD.reason(),
          FULLY_SPREAD.message()
              + reasons.stream().map("; left out: "::concat).collect(Collectors.joining())
              + more);
    }

    private Optional<NotSpreadReason> unmetRequirement(
        SpreadRequest request, Set<String> announcers, Map<String, Segments.Attachment> segment) {
      IpAddress address = request.address();
      return notEnabled
          .or(
              () ->
                  isAllowed(address)
                      ? Optional.empty()
                      : Optional.of(NotSpreadReason.poolNotAllowed(address)))
          .or(
              () ->
                  request.services().stream()
                      .filter(service -> !Annotations.wantsSpreading(service))
                      .findFirst()
                      .map(other -> NotSpreadReason.shared(address, other)))
          .or(
              () ->
                  first(
                      announcers,
                      node ->
                          nodes
                              .problem(node)
                              .map(problem -> NotSpreadReason.unsupported(node, problem))))
          .or(() -> nodes.holder(address).map(node -> NotSpreadReason.held(address, node)))
          .or(
              () ->
                  Optional.of(NotSpreadReason.NO_PORTS)
                      .filter(unused -> request.ports().listed().isEmpty()))
          .or(() -> unmetSegmentRequirement(request, announcers, segment));
    }

    private Optional<NotSpreadReason> unmetSegmentRequirement(
        SpreadRequest request, Set<String> announcers, Map<String, Segments.Attachment> segment) {
      if (segment.size() < 2) {
        return Optional.of(NotSpreadReason.noSegment(announcers));
      }
      // Check that no node announces the address on a second interface. Skip that for a BGP
      // address, since the routers' addresses show on which segment its traffic arrives.
      return request.bgpAnnouncers().isEmpty()
          ? first(
              announcers,
              node ->
                  segments.otherInterface(
                      request.address().family(),
                      node,
                      request.announcers().get(node),
                      segment.get(node)))
          : Optional.empty();
    }

    private static Optional<NotSpreadReason> first(
        Set<String> nodes, Function<String, Optional<NotSpreadReason>> check) {
      return nodes.stream().flatMap(node -> check.apply(node).stream()).findFirst();
    }

    private boolean isAllowed(IpAddress address) {
      return spread.pools().isEmpty()
          || snapshot
              .configuration()
              .filter(all -> all.isInAny(spread.pools(), address))
              .isPresent();
    }

    /**
     * Records the condition {@code Spread} for each of the address's Services that requests
     * spreading. If {@code condition} is empty, a Service keeps the one that it has. A Service with
     * several addresses gets the worst of their conditions.
     */
    private void recordCondition(SpreadRequest request, Optional<ServiceCondition> condition) {
      for (Service service : request.services()) {
        if (Annotations.wantsSpreading(service)) {
          condition
              .or(() -> Optional.ofNullable(service.conditions().get(ServiceCondition.SPREAD)))
              .ifPresent(
                  shown ->
                      conditions.merge(
                          service.key(),
                          shown,
                          (serviceCondition, other) ->
                              severity(other) > severity(serviceCondition)
                                  ? other
                                  : serviceCondition));
        }
      }
    }
  }

  private static int severity(ServiceCondition condition) {
    if (!condition.holds()) {
      return 2;
    }
    return condition.equals(FULLY_SPREAD) ? 0 : 1;
  }
}
