package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersTest {

  @ParameterizedTest
  @CsvSource({
    // Columns: reports as NAME=HOST with "-" if missed, Nodes with "?" if given up, voters, silent
    // voters.
    "a=1 b=2- c=3, a b c, 1 2 3, 2",
    // c was renamed to d; the old Node stays, or is deleted.
    "a=1 b=2- c=3- d=3, a b c d, 1 2 3, 2",
    "a=1 b=2- c=3- d=3, a b d, 1 2 3, 2",
    "a=1 b=2- c=3- d=3, '', 1 2 3, 2",
    // c was replaced by a machine with another address.
    "a=1 b=2- c=3- d=4, a b d, 1 2 4, 2",
    "a=1 b=2- c=3- d=4, a b c? d, 1 2 4, 2",
    // Without the list, or before Kubernetes notices, c may be alive behind a partition.
    "a=1 b=2- c=3- d=4, '', 1 2 3 4, 2 3",
    "a=1 b=2- c=3- d=4, a b c d, 1 2 3 4, 2 3",
    // A speaker that is heard votes, regardless of the list.
    "a=1 b=2- c=3 d=10, b c?, 1 2 3 10, 2",
  })
  void of_countsEachExistingMachineOnce(String speakers, String nodes, String ring, String silent) {
    Map<String, SpeakerReport> reports = new HashMap<>();
    Map<String, NodeView.Entry> entries = new HashMap<>();
    Set<String> missed = new HashSet<>();
    for (String speaker : speakers.split(" ", -1)) {
      String name = speaker.substring(0, 1);
      String host = "10.0.0." + speaker.substring(2).replace("-", "");
      HeartbeatStatus heartbeat =
          speaker.endsWith("-") ? HeartbeatStatus.SILENT : HeartbeatStatus.HEARD;
      reports.put(name, new SpeakerReport(name, new MemberId(host + ":7946#1"), List.of(), false));
      entries.put(name, new NodeView.Entry(NodeStatus.UNKNOWN, 0, heartbeat, false, false, host));
      if (heartbeat.isMissed()) {
        missed.add(name);
      }
    }
    entries.remove("a");
    Map<String, NodeList.Entry> listed = new HashMap<>();
    for (String node : nodes.isEmpty() ? new String[0] : nodes.split(" ", -1)) {
      listed.put(node.substring(0, 1), new NodeList.Entry(List.of(), node.endsWith("?")));
    }

    Voters voters =
        Voters.of(
            "a",
            reports,
            new NodeList(1, listed),
            new NodeView(entries, Set.of(), Map.of()),
            missed,
            Set.of());

    assertThat(String.join(" ", voters.ring()).replace("10.0.0.", "")).isEqualTo(ring);
    assertThat(voters.silent().stream().map(host -> host.replace("10.0.0.", "")))
        .containsExactlyInAnyOrder(silent.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the speaker, the silent node, other silent nodes, the speaker's turn.
    "a, b, '', 0",
    "c, b, '', 2",
    "d, b, '', 1",
    "d, a, '', 0",
    "c, a, d, 0",
    "c, a, '', 1",
  })
  void turn_nearestLivePredecessor_isFirst(String self, String node, String silent, int expected) {
    Voters voters = new Voters(self, List.of("a", "b", "c", "d"), Set.of(node, silent));
    assertThat(voters.turn(node)).isEqualTo(expected);
  }

  @Test
  void votersToAsk_areTheOtherLiveSpeakers() {
    Voters voters = new Voters("a", List.of("a", "b", "c", "d"), Set.of("b", "d"));
    assertThat(voters.votersToAsk("b")).containsExactly("c");
  }

  @ParameterizedTest
  @CsvSource({"24, 8", "40, 10", "100, 30", "200, 20"})
  void rack_isDeclaredDeadByTheOthers_andDeclaresNoNodeDead(int nodes, int rackSize) {
    List<String> ring = IntStream.range(0, nodes).mapToObj(i -> "node-" + i).toList();
    Set<String> rack = Set.copyOf(ring.subList(0, rackSize));
    Set<String> rest = Set.copyOf(ring.subList(rackSize, nodes));
    for (String self : ring) {
      Set<String> unreachable = rack.contains(self) ? rest : rack;
      for (String node : unreachable) {
        // In a large cluster a speaker detects the silence of only the few nodes that it watches.
        for (Set<String> silent : List.of(Set.of(node), unreachable)) {
          Voters voters = new Voters(self, ring, silent);
          Set<String> asked = voters.votersToAsk(node);
          int votes = 1 + (int) asked.stream().filter(one -> !unreachable.contains(one)).count();

          assertThat(asked.size()).isLessThan(Voters.MAX_VOTERS - 1);
          assertThat(VoteResult.of(voters.seats(), asked.size(), votes, true))
              .as("%s about %s", self, node)
              .isEqualTo(rack.contains(self) ? VoteResult.UNSURE : VoteResult.DEAD);
        }
      }
    }
  }
}
