package io.herald.health.deadnodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.deadnodes.verdict.Voters;
import io.herald.health.liveness.SpeakerlessNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpeakerlessNodesTest {
  /** Each round adds this many nodes that have never been probed. */
  private static final int FIRST_PROBES_PER_ROUND = 3;

  /** This many speakers keep probing each node. */
  private static final int WATCHERS = 3;

  /**
   * The speaker with the index {@code self}, in a cluster that has {@code speakers} nodes with a
   * speaker and {@code others} without one.
   */
  private static final class Speaker {
    final SpeakerlessNodes nodes = new SpeakerlessNodes();
    final Map<String, IpAddress> found = new HashMap<>();
    final Set<String> off = new HashSet<>();
    final Voters voters;
    boolean hadSpeakers;
    long now;

    Speaker(int self, int speakers, int others) {
      List<String> ring = IntStream.range(0, speakers).mapToObj(i -> "10.0.0." + i).toList();
      voters = new Voters(ring.get(self), ring, Set.of());
      for (int i = 0; i < others; i++) {
        found.put("node-" + i, IpAddress.parse("10.0.1." + i));
      }
    }

    /** Runs rounds of probes, 400 ms apart, and returns the nodes probed in the last one. */
    Set<String> run(int rounds) {
      Set<String> due = Set.of();
      for (int i = 0; i < rounds; i++) {
        nodes.update(found, name -> hadSpeakers, voters::watches, voters.rank(), now);
        due = nodes.due(now).keySet();
        now += SpeakerlessNodes.INTERVAL.toNanos();
        due.forEach(name -> nodes.recordProbe(name, !off.contains(name), now));
      }
      return due;
    }

    /** Runs the rounds that fit into {@code time}, and returns the nodes probed in the last. */
    Set<String> runFor(Duration time) {
      return run((int) time.dividedBy(SpeakerlessNodes.INTERVAL));
    }

    /** Runs until every node has had its first probe, provided that this is speaker 0. */
    void probeAllOnce() {
      run(found.size() / FIRST_PROBES_PER_ROUND + 1);
    }

    Set<String> names(Predicate<SpeakerlessNode> wanted) {
      return NodeView.EMPTY.withSpeakerless(nodes.states()).speakerless(wanted);
    }

    void powerOff(int count) {
      IntStream.range(0, count).forEach(i -> off.add("node-" + i));
    }
  }

  private static NodeList.Entry node(String... addresses) {
    return new NodeList.Entry(Stream.of(addresses).map(IpAddress::parse).toList(), false);
  }

  @Test
  void find_leavesOutSpeakersAndTheirOldNames_andUsesTheSpeakersFamily() {
    NodeList list =
        new NodeList(
            1,
            Map.of(
                "speaker", node("fd00::9"),
                "old-name", node("fd00::1"),
                "worker", node("10.0.0.2", "fd00::2"),
                "other-family", node("10.0.0.3")));
    var own = new SpeakerReport("speaker", new MemberId("[fd00::1]:7946#1"), List.of(), false);

    assertThat(SpeakerlessNodes.find(list, IpAddress.parse("fd00::1"), List.of(own)))
        .isEqualTo(Map.of("worker", IpAddress.parse("fd00::2")));
  }

  @ParameterizedTest
  @CsvSource({"1, 50", "2, 50", "3, 50", "10, 200", "30, 1"})
  void allSpeakersReachEachNode_andThreeKeepWatchingIt(int speakers, int others) {
    Map<String, Integer> watchers = new HashMap<>();
    for (int self = 0; self < speakers; self++) {
      Speaker speaker = new Speaker(self, speakers, others);
      // This covers the latest start (5.8 s) and the first probes of 200 nodes (27 s).
      Set<String> watched = speaker.runFor(Duration.ofSeconds(40));
      watched.forEach(name -> watchers.merge(name, 1, Integer::sum));
      assertThat(speaker.names(SpeakerlessNode::wasReached)).hasSize(others);
      // An even share would be WATCHERS * others / speakers. Hashing may add a third to that.
      assertThat(watched.size()).isLessThanOrEqualTo((WATCHERS + 1) * others / speakers + 1);
    }
    assertThat(watchers).hasSize(others);
    assertThat(watchers.values()).containsOnly(Math.min(speakers, WATCHERS));
  }

  @Test
  void oneLostProbe_doesNotCountAsSilence_butTwoDo() {
    Speaker speaker = new Speaker(0, 3, 5);
    speaker.probeAllOnce();
    speaker.powerOff(1);
    speaker.run(1);
    assertThat(speaker.names(SpeakerlessNode::isSilent)).isEmpty();
    speaker.run(1);
    assertThat(speaker.names(SpeakerlessNode::isSilent)).containsExactly("node-0");
  }

  @Test
  void newAndLongDeadNodes_areProbedFewAtATime_andFoundWhenTheyReturn() {
    int nodes = 50;
    Speaker speaker = new Speaker(0, 3, nodes);
    assertThat(speaker.run(1)).hasSize(FIRST_PROBES_PER_ROUND);
    speaker.probeAllOnce();

    speaker.powerOff(nodes);
    Duration longSilence = SpeakerlessNodes.BRIEF_SILENCE.plusSeconds(5);
    assertThat(speaker.runFor(longSilence)).as("long-dead nodes probed in a round").hasSize(1);

    // With one retry in each round, finding all nodes again takes a round for each.
    speaker.off.clear();
    speaker.run(nodes);
    assertThat(speaker.names(SpeakerlessNode::answers)).hasSize(nodes);
  }

  @Test
  void nodeWhoseSpeakerHasJustEnded_isLeftToTheHeartbeatAtFirst() {
    Speaker speaker = new Speaker(0, 3, 1);
    speaker.hadSpeakers = true;
    // The first probe waits 10 s, in case the node's speaker is only restarting.
    assertThat(speaker.runFor(Duration.ofSeconds(8))).as("probed after 8 s").isEmpty();
    assertThat(speaker.runFor(Duration.ofSeconds(4))).as("probed after 12 s").hasSize(1);
  }

  @Test
  void nodeGetsAnotherAddress_itsSilenceIsForgotten() {
    Speaker speaker = new Speaker(0, 1, 1);
    speaker.run(1);
    speaker.powerOff(1);
    speaker.run(2);
    Map<String, IpAddress> moved = Map.of("node-0", IpAddress.parse("10.0.2.1"));

    speaker.nodes.update(moved, name -> false, name -> true, 0, speaker.now);

    assertThat(speaker.names(SpeakerlessNode::wasReached)).isEmpty();
    assertThat(speaker.names(SpeakerlessNode::isSilent)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: nodes with a speaker, nodes without one, how many of the latter lose power, and
    // whether this speaker still reaches more than half of all nodes.
    "3, 47, 1, true",
    "3, 47, 20, true",
    "3, 47, 25, false",
    "3, 47, 47, false",
    "10, 20, 20, false",
    "10, 90, 20, true",
    "2, 1, 1, true",
    "1, 2, 1, true",
    "1, 3, 2, false",
    // With two nodes, another host on the LAN decides.
    "1, 1, 1, true"
  })
  void reachesMajority(int speakers, int others, int silent, boolean expected) {
    Speaker speaker = new Speaker(0, speakers, others);
    speaker.probeAllOnce();
    speaker.powerOff(silent);
    speaker.run(1);
    assertThat(speaker.voters.reachesMajority(speaker.nodes.states().values(), speaker.now))
        .isEqualTo(expected);
  }
}
