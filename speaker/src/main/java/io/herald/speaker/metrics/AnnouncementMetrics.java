package io.herald.speaker.metrics;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;

/**
 * Metrics for the plan, this node's announcements and takeovers, and the nodes that fail a health
 * check.
 */
public final class AnnouncementMetrics {
  private static final String LAYER2 = "layer2";
  private static final String BGP = "bgp";

  /**
   * The upper bounds of the buckets of {@code herald_takeover_seconds}, in seconds. Most takeovers
   * take a few milliseconds, or tens of milliseconds if the standby first sends an ARP probe.
   */
  private static final double[] TAKEOVER_BOUNDS = {
    0.005, 0.01, 0.025, 0.05, 0.1, 0.2, 0.4, 0.8, 1.5, 3, 10
  };

  private AnnouncementMetrics() {}

  public static void register(Registrar registrar, SpeakerState speakerState, String node) {
    registrar.series(
        Catalogue.ANNOUNCED,
        series -> {
          Plan plan = speakerState.cluster().plan();
          for (AnnouncedAddress announcement : speakerState.announced()) {
            // Leave out an address that has no ready pod, because alerts on this metric must still
            // fire while the node answers for open connections.
            if (plan.assignment(announcement.address()).filter(Assignment::unready).isPresent()) {
              continue;
            }
            for (ServiceKey service : announcement.assignment().services()) {
              series.add(1, service.toString(), LAYER2, node, announcement.address().toString());
            }
          }
          for (RoutedAddress route : speakerState.routed()) {
            series.add(1, route.service().toString(), BGP, node, route.address().toString());
          }
        });
    registrar.perItem(
        Catalogue.EPOCH,
        speakerState::announced,
        address -> address.claim().epoch(),
        AnnouncedAddress::address);
    registrar.value(
        Catalogue.PROVISIONAL,
        () ->
            speakerState.announced().stream()
                .filter(address -> address.claim().provisional())
                .count());
    registrar.perItem(
        Catalogue.ANSWERERS,
        speakerState::announced,
        address -> 1 + speakerState.competitors(address.address()).size(),
        AnnouncedAddress::address);
    registrar.series(
        Catalogue.CONFLICT,
        series -> {
          for (AnnouncedAddress announcement : speakerState.announced()) {
            for (MacAddress mac : speakerState.competitors(announcement.address())) {
              series.add(1, announcement.address().toString(), mac.toString());
            }
          }
        });
    speakerState.takeoverTimes(registrar.histogram(Catalogue.TAKEOVER_SECONDS, TAKEOVER_BOUNDS));
    registrar.value(Catalogue.TAKEOVERS, speakerState::takeovers);
    registrar.value(Catalogue.PLAN_TERM, () -> speakerState.cluster().plan().version().term());
    registrar.value(
        Catalogue.PLAN_SEQUENCE, () -> speakerState.cluster().plan().version().sequence());
    registrar.value(
        Catalogue.PLAN_ADDRESSES, () -> speakerState.cluster().plan().assignments().size());
    registrar.value(Catalogue.SPEAKERS, () -> speakerState.cluster().speakers().size());
    registrar.perItem(
        Catalogue.NODE_CHECK_FAILED,
        () -> speakerState.cluster().nodes().failures().entrySet(),
        failed -> 1,
        Map.Entry::getKey,
        failed -> failed.getValue().check().label());
    registrar.value(
        Catalogue.NODE_CHECK_UNKNOWN,
        () -> {
          SpeakerReport own = speakerState.cluster().speakers().get(node);
          return own != null && own.checks().result() == CheckReport.Result.UNKNOWN ? 1 : 0;
        });
  }
}
