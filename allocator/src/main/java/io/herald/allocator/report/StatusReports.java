package io.herald.allocator.report;

import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.routing.BgpAnnouncements;
import io.herald.allocator.routing.RoutingActor;
import io.herald.model.api.L2Announcement;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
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
    reported = state;
    lastReportAt = nanos;
    report.accept(
        new StatusReport(
            announcements(plan),
            BgpAnnouncements.of(routes.routing(), routes.routers().nodes().orElse(Set.of())),
            poolStatuses(usage)));
    return false;
  }

  /**
   * Returns which node announces each Service on which interfaces, for the ServiceL2Status objects.
   * The plan's owners are accurate enough for that, since nodes announce what the plan says, and
   * the plan is updated after each takeover.
   */
  static Set<L2Announcement> announcements(Plan plan) {
    Map<ServiceKey, Map<String, LinkSelection>> links = new HashMap<>();
    for (Assignment assignment : plan.assignments().values()) {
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
