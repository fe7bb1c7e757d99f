package io.herald.placement.routes;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Computes the BGP routes with {@link RoutingDecision} for the Services that have changed, and
 * publishes the resulting Kubernetes events. It compares each result with the previous one, so that
 * no event is repeated. Not thread-safe.
 */
public final class Routes {

  /** The most nodes that a {@code nodeAssigned} event names. Further nodes are only counted. */
  private static final int MAX_LISTED_NODES = 5;

  private final PlacementSettings settings;
  private final Consumer<Event> publish;
  private Set<Event> publishedWarnings = Set.of();

  /**
   * The UID of each Service that was advertised over BGP according to the previous call of {@link
   * #route}.
   */
  private final Map<ServiceKey, String> announced = new HashMap<>();

  private final PassCheck check;
  private Optional<Last> last = Optional.empty();

  /** The inputs of the previous call of {@link #route}, and its result. */
  private record Last(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> held,
      Routers routers,
      RoutingResult result) {}

  public Routes(PlacementSettings settings, Consumer<Event> publish, PassCheck check) {
    this.settings = settings;
    this.publish = publish;
    this.check = check;
  }

  /**
   * Returns the BGP routes for the Services' addresses in {@code held}. It also publishes
   * Kubernetes events for new warnings and for newly advertised Services.
   */
  public RoutingResult route(
      ClusterSnapshot snapshot, Map<ServiceKey, List<IpAddress>> held, Routers routers) {
    Optional<RoutingResult> small =
        last.filter(
                before ->
                    snapshot.differsOnlyInServices(before.snapshot())
                        && routers.equals(before.routers()))
            .map(before -> smallPass(before, snapshot, held));
    RoutingResult result =
        small
            .filter(unchecked -> !check.isDue())
            .orElseGet(() -> fullPass(snapshot, held, routers));
    if (check.isDue()) {
      small.ifPresent(checked -> check.compare("routes", checked.facts(), result.facts()));
    }
    result.warnings().stream().filter(event -> !publishedWarnings.contains(event)).forEach(publish);
    publishedWarnings = Set.copyOf(result.warnings());
    last = Optional.of(new Last(snapshot, PersistentMap.copyOf(held), routers, result));
    return result;
  }

  private RoutingResult fullPass(
      ClusterSnapshot snapshot, Map<ServiceKey, List<IpAddress>> held, Routers routers) {
    RoutingResult result = RoutingDecision.decide(snapshot, held, routers, settings);
    reportNew(Set.copyOf(announced.keySet()), result, snapshot);
    return result;
  }

  private RoutingResult smallPass(
      Last before, ClusterSnapshot snapshot, Map<ServiceKey, List<IpAddress>> held) {
    Set<ServiceKey> changed = snapshot.changedServices(before.snapshot());
    changed.addAll(PersistentMap.changedKeys(before.held(), held));
    RoutingResult part =
        RoutingDecision.decide(
            snapshot,
            PersistentMap.<ServiceKey, List<IpAddress>>empty().updated(changed, held::get),
            before.routers(),
            settings);
    reportNew(changed, part, snapshot);
    return before.result().replacing(changed, part);
  }

  /**
   * Returns the BGP routes that would result from addresses that have been allocated but not yet
   * written to their Services' statuses. Unlike {@link #route}, it publishes no events and changes
   * no state.
   */
  public RoutingResult preview(
      ClusterSnapshot expected, Map<ServiceKey, List<IpAddress>> held, Routers routers) {
    return RoutingDecision.decide(expected, held, routers, settings);
  }

  /**
   * Publishes a {@code nodeAssigned} event for each Service that has become advertised over BGP.
   * One event covers all nodes, since a hundred may advertise a new Service at once. The first call
   * publishes nothing, so that a new allocator does not repeat the events of all Services.
   */
  private void reportNew(Set<ServiceKey> decided, RoutingResult result, ClusterSnapshot snapshot) {
    Map<ServiceKey, String> next = new HashMap<>();
    for (RoutedAddress routed : result.addresses()) {
      Service service = snapshot.services().get(routed.service());
      if (service != null
          && !result.unannounced().containsKey(service.key())
          && next.put(service.key(), service.uid()) == null
          && last.isPresent()
          && !service.uid().equals(announced.get(service.key()))) {
        publish.accept(event(service, nodes(routed)));
      }
    }
    decided.forEach(announced::remove);
    announced.putAll(next);
  }

  private static TreeSet<String> nodes(RoutedAddress routed) {
    return routed.offers().stream()
        .map(Offer::nodes)
        .flatMap(Set::stream)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Event event(Service service, TreeSet<String> nodes) {
    String names =
        nodes.stream()
            .limit(MAX_LISTED_NODES)
            .map(node -> '"' + node + '"')
            .collect(Collectors.joining(", "));
    int others = nodes.size() - MAX_LISTED_NODES;
    return new Event(
        service.ref(),
        Event.Type.NORMAL,
        EventReason.NODE_ASSIGNED,
        "announcing from node "
            + names
            + (others > 0 ? " and " + others + " more" : "")
            + " with protocol \"bgp\"",
        Event.SPEAKER,
        nodes.first());
  }
}
