package io.herald.model.testing;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Builds the plans and reports that decide whether a takeover cuts connections. */
public final class Takeovers {
  private Takeovers() {}

  /** Returns a TCP address with this owner and these standbys. */
  public static Assignment address(String... nodes) {
    return new Assignment(
        IpAddress.parse("192.0.2.200"),
        new TreeSet<>(Set.of(new ServiceKey("default", "web"))),
        Stream.of(nodes).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
        2);
  }

  public static Plan plan(Assignment address) {
    return Plan.of(new PlanVersion(9, 1), List.of(address), List.of());
  }

  /** Returns the report of a node that has verified that it can pass packets to others. */
  public static SpeakerReport passing(String node, String... others) {
    return withRing(
        new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(), false, 1), others);
  }

  public static SpeakerReport withRing(SpeakerReport report, String... others) {
    var ring = new RingReport("eth0", IpFamily.IPV4, List.of(others));
    return report.withNodeRules(Optional.of(NodeRulesStatus.STARTING.withRings(List.of(ring))));
  }
}
