package io.herald.allocator.report;

import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.routing.BgpAnnouncements;
import io.herald.allocator.routing.RoutingActor;
import io.herald.model.api.L2Announcement;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.Differences;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the desired ServiceL2Status and ServiceBGPStatus objects and the statuses of the
 * IPAddressPools, and passes them on to be written. It does so at most once per {@link #INTERVAL},
 * so a pool costs at most one patch in that time for any number of Services.
 *
 * <p>A ServiceL2Status or ServiceBGPStatus is created or deleted when a node starts or stops
 * announcing a Service, and updated when the node uses other interfaces. Not thread-safe.
 */
public final class StatusReports {

  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Consumer<StatusReport> report;
  private @Nullable State reported;
  private StatusReport last = new StatusReport(Set.of(), Set.of(), Map.of());
  private long lastReportAt;

  private record State(Plan plan, RoutingActor.State routing, List<PoolUsage> pools) {}

  public StatusReports(Consumer<StatusReport> report, long nanos) {
    this.report = report;
    this.lastReportAt = nanos - INTERVAL.toNanos();
  }

  /**
   * Passes on the desired status objects if the plan, the BGP routes or the pools' usage have
   * changed.
   *
   * @param plan a plan that this allocator has made, since the previous allocator's plan may name
   *     speakers that are gone
   * @return whether the rate limit has held a change back, so that the caller must call again after
   *     {@link #INTERVAL}
   */
  public boolean update(Plan plan, RoutingActor.State routes, List<PoolUsage> usage, long nanos) {
    State state = new State(plan, routes, usage);
    if (state.equals(reported)) {
      return false;
    }
    if (nanos - lastReportAt < INTERVAL.toNanos()) {
      return true;
    }
    last = reported == null ? all(state) : updated(reported, state);
    reported = state;
    lastReportAt = nanos;
    report.accept(last);
    return false;
  }

  private static StatusReport all(State state) {
    return reportOf(
        state.plan().assignments().values(), state.routing().routing().addresses(), state);
  }

  /**
   * Returns the last report with the Services whose assignments or routes have changed brought up
   * to date.
   */
  private StatusReport updated(State before, State state) {
    Routing routing = state.routing().routing();
    if (!routing.neighbors().equals(before.routing().routing().neighbors())
        || !state.routing().routers().nodes().equals(before.routing().routers().nodes())) {
      return all(state);
    }
    Set<ServiceKey> changed = new HashSet<>();
    for (IpAddress address : Differences.between(before.plan(), state.plan())) {
      Stream.of(before, state)
          .flatMap(each -> each.plan().assignment(address).stream())
          .forEach(planned -> changed.addAll(planned.services()));
    }
    Differences.between(before.routing().routing().addresses(), routing.addresses())
        .forEach(route -> changed.add(route.service()));
    return last.replacing(
        changed,
        reportOf(
            state.plan().assignments().values().stream()
                .filter(planned -> !Collections.disjoint(changed, planned.services()))
                .toList(),
            routing.addresses().stream()
                .filter(route -> changed.contains(route.service()))
                .toList(),
            state));
  }

  private static StatusReport reportOf(
      Collection<Assignment> assignments, List<RoutedAddress> routes, State state) {
    return new StatusReport(
        announcements(assignments),
        BgpAnnouncements.of(
            new Routing(state.routing().routing().neighbors(), routes),
            state.routing().routers().nodes().orElse(Set.of())),
        poolStatuses(state.pools()));
  }

  /**
   * Returns which node announces each Service on which interfaces, for the ServiceL2Status objects.
   * The plan's owners are accurate enough for that, since nodes announce what the plan says, and
   * the plan is updated after each takeover.
   */
  static Set<L2Announcement> announcements(Collection<Assignment> assignments) {
    Map<ServiceKey, Map<String, LinkSelection>> links = new HashMap<>();
    for (Assignment assignment : assignments) {
      Candidate owner = assignment.owner().orElse(null);
      if (owner != null && !assignment.unready()) {
        for (ServiceKey service : assignment.services()) {
          links
              .computeIfAbsent(service, unused -> new HashMap<>())
              .merge(owner.node(), owner.links(), StatusReports::union);
        }
      }
    }
    Set<L2Announcement> announcements = new HashSet<>();
    links.forEach(
        (service, nodes) ->
            nodes.forEach(
                (node, selection) ->
                    announcements.add(new L2Announcement(service, node, selection))));
    return announcements;
  }

  private static LinkSelection union(LinkSelection one, LinkSelection other) {
    if (one.all() || other.all()) {
      return LinkSelection.ALL;
    }
    Set<String> names = new TreeSet<>(one.names());
    names.addAll(other.names());
    return LinkSelection.of(names);
  }

  private static Map<String, PoolStatus> poolStatuses(List<PoolUsage> pools) {
    Map<String, PoolStatus> statuses = new HashMap<>();
    for (PoolUsage pool : pools) {
      statuses.put(
          pool.pool(),
          new PoolStatus(
              pool.assignedIpv4(),
              pool.assignedIpv6(),
              pool.availableIpv4(),
              pool.availableIpv6(),
              pool.network()));
    }
    return statuses;
  }
}
