package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.deadnodes.verdict.VerdictAction.Abandon;
import io.herald.health.deadnodes.verdict.VerdictAction.AnnounceReturn;
import io.herald.health.deadnodes.verdict.VerdictAction.AskVoters;
import io.herald.health.deadnodes.verdict.VerdictAction.DeclareDead;
import io.herald.health.deadnodes.verdict.VerdictAction.LogVerdict;
import io.herald.health.deadnodes.verdict.VerdictAction.Prepare;
import io.herald.health.deadnodes.verdict.VerdictAction.ProbeForVote;
import io.herald.health.deadnodes.verdict.VerdictAction.RecordAlive;
import io.herald.health.deadnodes.verdict.VerdictAction.RevertMarks;
import io.herald.health.deadnodes.verdict.VerdictAction.StartTimer;
import io.herald.health.deadnodes.verdict.VerdictEvent.Handled;
import io.herald.health.deadnodes.verdict.VerdictEvent.HandledElsewhere;
import io.herald.health.deadnodes.verdict.VerdictEvent.NodesChanged;
import io.herald.health.deadnodes.verdict.VerdictEvent.Probed;
import io.herald.health.deadnodes.verdict.VerdictEvent.TimerFired;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteAgain;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.testing.Takeovers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what speaker "a" does about the speakers "b" to "e", and about a node without a speaker.
 */
class VerdictActionsTest {
  private static final String WORKER = "worker";
  private static final List<String> SPEAKERS = List.of("a", "b", "c", "d", "e");

  private final Verdicts verdicts = new Verdicts(Verdicts.Role.INITIATOR);
  private final Map<String, SpeakerReport> reports = new HashMap<>();
  private final Map<String, NodeView.Entry> entries = new HashMap<>();
  private final Map<String, NodeFailure> failures = new HashMap<>();
  private final Map<String, SpeakerlessNode> speakerless = new HashMap<>();
  private NodeView view = NodeView.EMPTY;
  private long now = Duration.ofDays(1).toNanos();

  @BeforeEach
  void startSpeakers() {
    SPEAKERS.forEach(node -> report(node, 1));
  }

  private void report(String node, long process) {
    reports.put(
        node,
        new SpeakerReport(node, new MemberId(host(node) + ":7946#1"), List.of(), false, process));
  }

  private static String host(String node) {
    return "192.0.2." + (SPEAKERS.indexOf(node) + 1);
  }

  private Facts facts() {
    return new Facts("a", reports, NodeList.NONE, view);
  }

  private List<VerdictAction> handle(VerdictEvent event) {
    return verdicts.handle(event, facts(), now);
  }

  private List<VerdictAction> publishView() {
    NodeView before = view;
    view =
        Takeovers.withProvenOutages(
            new NodeView(
                Map.copyOf(entries),
                Set.of("b"),
                Map.copyOf(failures),
                Map.copyOf(speakerless),
                Set.of()));
    return handle(new NodesChanged(before));
  }

  private List<VerdictAction> heartbeat(String node, HeartbeatStatus status) {
    entries.put(
        node,
        new NodeView.Entry(
            status.isMissed() ? NodeStatus.NODE_DOWN : NodeStatus.UP,
            now,
            status,
            false,
            false,
            host(node)));
    return publishView();
  }

  private List<VerdictAction> worker(SpeakerlessNode.Status status) {
    speakerless.put(WORKER, new SpeakerlessNode(IpAddress.parse("192.0.2.9"), status, now, true));
    return publishView();
  }

  /**
   * Returns the seconds for which the vote on "b" is delayed, and lets "b" return after a verdict.
   */
  private long flap() {
    long delay =
        heartbeat("b", HeartbeatStatus.SILENT).stream()
            .filter(StartTimer.class::isInstance)
            .mapToLong(timer -> ((StartTimer) timer).delay().toSeconds())
            .sum();
    handle(new VerdictEvent.HandledElsewhere("b"));
    heartbeat("b", HeartbeatStatus.HEARD);
    now += Duration.ofSeconds(5).toNanos();
    return delay;
  }

  private List<VerdictAction> openVote() {
    heartbeat("b", HeartbeatStatus.SILENT);
    handle(new TimerFired("b"));
    return handle(new Probed("b", false));
  }

  private List<VerdictAction> voteDead(String... voters) {
    return Stream.of(voters)
        .flatMap(voter -> handle(new VoteCast("b", voter, false)).stream())
        .toList();
  }

  @Test
  void objection_abandonsThePreparedMarks_andLaterVotesNeitherPrepareNorLog() {
    assertThat(openVote()).contains(new Prepare("b"), new StartTimer("b", Duration.ofMillis(400)));
    assertThat(handle(new VoteCast("b", "c", true)))
        .contains(
            new RecordAlive("b"),
            new Abandon("b"),
            new LogVerdict("b", VoteResult.ALIVE, Set.of()));

    assertThat(openVote())
        .hasAtLeastOneElementOfType(AskVoters.class)
        .doesNotContain(new Prepare("b"));
    assertThat(handle(new VoteCast("b", "c", true)))
        .doesNotHaveAnyElementsOfTypes(LogVerdict.class);
  }

  @Test
  void missingVotes_areAwaitedOnce() {
    openVote();

    assertThat(handle(new TimerFired("b")))
        .containsExactly(new StartTimer("b", Duration.ofSeconds(1)));
    assertThat(handle(new TimerFired("b"))).contains(new Abandon("b"));
  }

  @ParameterizedTest
  @CsvSource({"SILENT, false, b e", "SILENT, true, b", "NO_PROCESS, false, b"})
  void verdict_namesTheOtherNodesThatMayBeDead(
      HeartbeatStatus other, boolean answersProbe, String failing) {
    heartbeat("e", other);
    if (answersProbe) {
      handle(new TimerFired("e"));
      handle(new Probed("e", true));
    }
    openVote();

    assertThat(voteDead("a", "c", "d"))
        .contains(
            new DeclareDead("b", Set.of(failing.split(" ")), now + Voters.MAX_SILENCE.toNanos()));
  }

  @Test
  void failedMarks_causeAnotherVote_whichPreparesAgain() {
    var again = new VoteAgain("b", Duration.ofSeconds(3));
    openVote();
    assertThat(handle(again)).as("before the verdict").isEmpty();
    voteDead("a", "c", "d", "e");

    assertThat(handle(again)).containsExactly(new StartTimer("b", again.delay()));
    assertThat(openVote()).contains(new Prepare("b"));
  }

  @Test
  void returnOfAHandledNode_isAnnounced() {
    openVote();
    voteDead("a", "c", "d", "e");
    handle(new Handled("b"));

    assertThat(heartbeat("b", HeartbeatStatus.HEARD)).contains(new AnnounceReturn("b"));
  }

  @Test
  void verdictOfAnotherSpeaker_endsTheVote_andALateObjectionRevokesIt() {
    openVote();

    assertThat(handle(new HandledElsewhere("b"))).containsExactly(new Abandon("b"));
    assertThat(verdicts.declaredDead()).containsExactly("b");
    handle(new VoteCast("b", "c", true));
    assertThat(verdicts.declaredDead()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, HEARD, RULED_OUT",
    "1, 2, HEARD, POSSIBLE",
    "1, 1, RESTARTED, POSSIBLE",
    "0, 0, HEARD, POSSIBLE"
  })
  void reboot_isRuledOutOnlyByTheSameProcess(
      long before, long after, HeartbeatStatus status, Reboot reboot) {
    report("b", before);
    openVote();
    report("b", after);

    assertThat(heartbeat("b", status))
        .containsExactly(new RecordAlive("b"), new RevertMarks("b", reboot));
  }

  @ParameterizedTest
  @CsvSource({"14, RULED_OUT_IF_KUBELET_ANSWERS", "15, POSSIBLE"})
  void nodeWithoutASpeaker_mayHaveRebootedAfterALongSilence(int seconds, Reboot reboot) {
    worker(SpeakerlessNode.Status.SILENT);
    assertThat(facts().isAlive(WORKER)).isFalse();
    now += Duration.ofSeconds(seconds).toNanos();

    assertThat(worker(SpeakerlessNode.Status.ANSWERS)).contains(new RevertMarks(WORKER, reboot));
    assertThat(facts().isAlive(WORKER)).isTrue();
  }

  @Test
  void deletedNodes_mayHaveRebooted() {
    worker(SpeakerlessNode.Status.SILENT);
    openVote();
    speakerless.clear();
    entries.clear();

    assertThat(publishView())
        .contains(new RevertMarks(WORKER, Reboot.POSSIBLE), new RevertMarks("b", Reboot.POSSIBLE));
  }

  @Test
  void failedKubelet_startsAVoteWithoutAProbe() {
    heartbeat("b", HeartbeatStatus.NO_PROCESS);
    failures.put("b", NodeFailure.of(NodeFailure.Check.KUBELET));
    assertThat(publishView()).containsExactly(new StartTimer("b", Duration.ZERO));
    assertThat(publishView()).isEmpty();

    assertThat(handle(new TimerFired("b"))).doesNotHaveAnyElementsOfTypes(ProbeForVote.class);
    assertThat(voteDead("c", "d", "e")).hasAtLeastOneElementOfType(DeclareDead.class);
  }

  @Test
  void secondInTurn_actsAtOnceWhenTheFirstFailsToo() {
    assertThat(heartbeat("c", HeartbeatStatus.SILENT))
        .containsExactly(new StartTimer("c", Duration.ofSeconds(2)));

    assertThat(heartbeat("b", HeartbeatStatus.SILENT))
        .containsExactly(new StartTimer("b", Duration.ZERO), new StartTimer("c", Duration.ZERO));
  }

  @Test
  void nodeThatAnswersProbes_isProbedForTenMinutes() {
    heartbeat("b", HeartbeatStatus.SILENT);
    handle(new TimerFired("b"));
    assertThat(handle(new Probed("b", true)))
        .containsExactly(new StartTimer("b", Duration.ofSeconds(1)));

    now += Duration.ofMinutes(10).toNanos();
    assertThat(handle(new TimerFired("b"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"b, HEARD, true", "b, SILENT, false", "c, HEARD, false"})
  void onlyAWatchedNodeWithHeartbeats_countsAsHeard(
      String node, HeartbeatStatus status, boolean heard) {
    heartbeat(node, status);

    assertThat(facts().hears(node)).isEqualTo(heard);
  }
}
