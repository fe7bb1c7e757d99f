package io.herald.allocator.report;

import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.routing.BgpAnnouncements;
import io.herald.allocator.routing.RoutingTerm;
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

/** Reports the desired state of the status objects, at most once a second. Not thread-safe. */
public final class StatusReports {

  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Consumer<StatusReport> report;
  private @Nullable State reported;
  private long lastReportAt;

  private record State(Plan plan, RoutingTerm.State routing, List<PoolUsage> pools) {}

  public StatusReports(Consumer<StatusReport> report, long nanos) {
    this.report = report;
    this.lastReportAt = nanos - INTERVAL.toNanos();
  }

  /**
   * Reports the current state if it changed.
   *
   * @param now the term's own plan, since the one before may name speakers that are gone
   * @return whether a change has to wait until {@link #INTERVAL} has passed
   */
  public boolean update(Plan now, RoutingTerm.State routes, List<PoolUsage> usage, long nanos) {
    State state = new State(now, routes, usage);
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
            announcements(now),
            BgpAnnouncements.of(routes.routing(), routes.routers().nodes().orElse(Set.of())),
            poolStatuses(usage)));
    return false;
  }

  /** Lists the plan's owners, since announcers follow the plan and the plan follows takeovers. */
  static Set<L2Announcement> announcements(Plan plan) {
    Map<ServiceKey, Map<String, LinkSelection>> links = new HashMap<>();
    for (Assignment assignment : plan.assignments().values()) {
      Candidate owner = assignment.owner().orElse(null);
      if (owner != null) {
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
            nodes.forEach((node, of) -> announcements.add(new L2Announcement(service, node, of))));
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
