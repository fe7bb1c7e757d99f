package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plan gives an address to "a" and then "b". Its fallbacks are "a" to "d". */
class FallbackTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final Assignment PLANNED =
      new Assignment(VIP, new TreeSet<>(), nodes("ab"), 4, false, nodes("abcd"), List.of());

  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();

  private static List<Candidate> nodes(String names) {
    return Stream.of(names.split("")).map(node -> new Candidate(node, LinkSelection.ALL)).toList();
  }

  private SituationTracker tracker(String self, String down) {
    SituationTracker tracker = new SituationTracker(self, wire, () -> 0);
    tracker.applyPlan(Plan.of(new PlanVersion(1, 1), List.of(PLANNED), List.of()));
    for (String node : "abcde".replace(self, "").split("")) {
      Views.set(tracker, node, down.contains(node) ? NodeStatus.NODE_DOWN : NodeStatus.UP, 0);
    }
    return tracker;
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the owner is up                    | c | b    | false
          a standby is up                    | c | a    | false
          neither is, and this node is first | c | ab   | true
          an earlier fallback is up          | d | ab   | false
          it is gone too                     | d | abc  | true
          no other node is up at all         | d | abce | false
          this node may not announce it      | e | abc  | false
          """)
  void fallback_takesOver_onlyIfNobodyBeforeItCan(
      String what, String self, String down, boolean takes) {
    SituationTracker tracker = tracker(self, down);

    assertThat(Takeover.decide(tracker.situation(VIP)))
        .as(what)
        .isInstanceOf(takes ? Decision.Probe.class : Decision.StopAnswering.class);
    assertThat(tracker.sharedWith("a").contains(VIP)).isEqualTo(takes);
  }

  @Test
  void fallback_keepsTheAddressWhenThePartitionHeals_likeAStandby() {
    wire.put(VIP, new AnnouncedAddress(new Claim(VIP, "c", 5, true), PLANNED, 0));

    assertThat(Takeover.decide(tracker("c", "-").situation(VIP)))
        .isInstanceOf(Decision.Provisional.class);
  }
}
