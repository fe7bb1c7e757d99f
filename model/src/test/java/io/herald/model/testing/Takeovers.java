package io.herald.model.testing;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.Outage;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    var link =
        new Link(
            "eth0",
            2,
            new MacAddress(node.charAt(0)),
            true,
            true,
            List.of(Cidr.parse("192.0.2.1/24")));
    return withRing(
        new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false, 1), others);
  }

  /** Returns the view with a proven outage for each silent node, also for one without a speaker. */
  public static NodeView withProvenOutages(NodeView view) {
    Map<String, Outage> outages = new HashMap<>();
    Stream.concat(
            view.silentNodes().stream(), view.names(entry -> entry.heartbeat().isMissed()).stream())
        .forEach(node -> outages.put(node, new Outage(0, false, Map.of(), true)));
    return new NodeView(
        view.nodes(), view.watched(), view.failures(), view.speakerless(), view.awaited(), outages);
  }

  public static SpeakerReport withRing(SpeakerReport report, String... others) {
    var ring = new RingReport("eth0", IpFamily.IPV4, List.of(others));
    return report.withNodeRules(Optional.of(NodeRulesStatus.STARTING.withRings(List.of(ring))));
  }
}
