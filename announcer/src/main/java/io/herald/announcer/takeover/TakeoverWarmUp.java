package io.herald.announcer.takeover;

import io.herald.health.liveness.NodeStates;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates a takeover at startup, so that the JVM has loaded the code before the first real one.
 * Otherwise clients would wait for class loading.
 */
public final class TakeoverWarmUp {
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.1");
  private static final String DEAD = "dead";
  private static final String STANDBY = "standby";

  private TakeoverWarmUp() {}

  /**
   * Simulates the takeover from a dead node, and returns the decision that follows the unanswered
   * probe.
   */
  public static Decision run() {
    Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();
    SituationTracker tracker = new SituationTracker(STANDBY, wire, System::nanoTime);
    SpeakerReport own = report(STANDBY, 1);
    tracker.updateLinks(OwnLinks.UNKNOWN.with(own.links()));
    tracker.peers().updateReports(Map.of(STANDBY, own, DEAD, report(DEAD, 2)));
    Assignment assignment =
        new Assignment(
            ADDRESS,
            new TreeSet<>(List.of(new ServiceKey("default", "rehearsal"))),
            List.of(
                new Candidate(DEAD, LinkSelection.ALL), new Candidate(STANDBY, LinkSelection.ALL)),
            Assignment.FIRST_EPOCH);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(assignment), List.of()));
    NodeStates nodes = new NodeStates(STANDBY, false, System::nanoTime);
    nodes.watch(Set.of(DEAD));
    nodes.heartbeat(DEAD, HeartbeatStatus.HEARD, 0);
    tracker.updateNodes(nodes.view());
    Takeover.decide(tracker.situation(ADDRESS));

    nodes.heartbeat(DEAD, HeartbeatStatus.SILENT, 0);
    tracker.updateNodes(nodes.view());
    tracker.sharedWith(DEAD);
    Takeover.decide(tracker.situation(ADDRESS));
    tracker.recordProbeStart(ADDRESS);
    tracker.ownersMacs(ADDRESS);
    tracker.recordProbeResult(ADDRESS, LanProbeState.NOBODY);
    Decision decision = Takeover.decide(tracker.situation(ADDRESS));
    Claim claim = new Claim(ADDRESS, STANDBY, Assignment.FIRST_EPOCH + 1, true);
    wire.put(ADDRESS, new AnnouncedAddress(claim, assignment, 0));
    tracker.recordOwnClaim(claim);
    tracker.own().provisional().forEach(tracker.own()::isCertain);
    return decision;
  }

  private static SpeakerReport report(String node, int number) {
    Link link =
        new Link(
            "eth0",
            1,
            MacAddress.parse("02:00:5e:00:53:0" + number),
            true,
            true,
            List.of(Cidr.parse("192.0.2.10" + number + "/24")));
    return new SpeakerReport(
        node, new MemberId("192.0.2.10" + number + ":7946#1"), List.of(link), false);
  }
}
