package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.model.json.Json;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.speaker.startup.SpeakerPart.Kind;
import io.herald.speaker.startup.TrialRecord.Parts;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which faults of an updated speaker count against its revision. */
class TrialFaultsTest {
  private static final SpeakerPart FRR = Kind.FRR.part();
  private static final PartState BROKEN = new PartState.Fails("broken");

  private static Pod pod(String name, String revision, boolean ready) {
    return new Pod(name, name, "", revision, Instant.EPOCH, false, ready, false, 0, "");
  }

  private static TrialFaults compare(
      Map<SpeakerPart, PartState> own, Map<Pod, Map<SpeakerPart, PartState>> all) {
    return TrialFaults.of(
        new PodUpdate(pod("own", "new", false), List.copyOf(all.keySet())),
        Parts.UNKNOWN,
        own,
        all);
  }

  /** Each other speaker is old, new or in its trial, and its FRR works, fails or is unknown. */
  @ParameterizedTest
  @CsvSource({
    "old:works old:works,    revision",
    "old:works old:unknown,  revision",
    "old:works trial:fails,  revision",
    "old:works trial:works,  revision",
    "old:works new:unknown,  revision",
    "old:works new:works,    node",
    "old:works old:fails,    revision",
    "old:works old:works old:fails, revision",
    "old:works old:fails old:fails, nothing",
    "old:works new:fails,    revision",
    "old:works new:fails new:fails, nothing",
    "old:fails,              nothing",
    "old:unknown,            nothing"
  })
  void withoutAPredecessor_faultCountsIfThePartWorksForHalfOfTheOthers(
      String speakers, String blamed) {
    var others = others(FRR, speakers);

    assertThat(compare(Map.of(FRR, BROKEN), others))
        .isEqualTo(
            new TrialFaults(
                blamed.equals("revision")
                    ? List.of(new TrialFaults.Fault(FRR, "broken"))
                    : List.of(),
                blamed.equals("node") ? List.of(FRR) : List.of()));
    assertThat(compare(Map.of(FRR, PartState.WORKS), others)).isEqualTo(TrialFaults.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the part; its state in the predecessor, here and in the other speakers; the result.
    "NODE_RULES,  works,   fails,  new:works new:works, stop",
    "NODE_RULES,  works,   fails,  old:works new:works, stop",
    "NODE_RULES,  works,   fails,  old:fails old:fails, stop",
    "NODE_RULES,  works,   fails,  old:unknown,         stop",
    "NODE_RULES,  fails,   fails,  old:works old:works, pass",
    "NODE_RULES,  fails,   fails,  old:works new:works, pass",
    "NODE_RULES,  works,   works,  old:fails,           pass",
    "NODE_RULES,  works,   starts, old:works new:works, wait",
    "NODE_RULES,  fails,   starts, old:works,           pass",
    // The update turns the part on, or the predecessor is unknown.
    "NODE_RULES,  unknown, starts, old:works,           pass",
    "NODE_RULES,  unknown, fails,  old:unknown,         pass",
    "NODE_RULES,  unknown, fails,  new:works new:works, pass",
    // A peer that no other speaker reaches is down.
    "BGP_SESSION, works,   fails,  old:fails new:fails, pass",
    "BGP,         works,   fails,  new:fails,           pass",
    "BGP_SESSION, works,   fails,  old:fails old:fails new:works, stop",
    "BGP_SESSION, works,   fails,  old:unknown trial:fails, stop",
    "PERMISSIONS, fails,   fails,  old:fails,           stop"
  })
  void part_isComparedWithThePredecessor(
      Kind kind, String before, String now, String speakers, String result) {
    SpeakerPart part = kind.part();
    var others = others(part, speakers);
    var update = new PodUpdate(pod("own", "new", false), List.copyOf(others.keySet()));

    assertThat(TrialFaults.of(update, Parts.of(state(part, before)), state(part, now), others))
        .isEqualTo(
            new TrialFaults(
                result.equals("stop") ? List.of(new TrialFaults.Fault(part, "broken")) : List.of(),
                result.equals("wait") ? List.of(part) : List.of()));
  }

  private static Map<SpeakerPart, PartState> state(SpeakerPart part, String state) {
    return switch (state) {
      case "works" -> Map.of(part, PartState.WORKS);
      case "starts" -> Map.of(part, PartState.STARTS);
      case "fails" -> Map.of(part, BROKEN);
      default -> Map.of();
    };
  }

  private static Map<Pod, Map<SpeakerPart, PartState>> others(SpeakerPart part, String speakers) {
    Map<Pod, Map<SpeakerPart, PartState>> others = new HashMap<>();
    for (String speaker : speakers.split(" ", -1)) {
      others.put(
          pod(
              "n" + others.size(),
              speaker.startsWith("old") ? "old" : "new",
              !speaker.startsWith("trial")),
          state(part, speaker.substring(speaker.indexOf(':') + 1)));
    }
    return others;
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the sessions of the new and the old speaker, and the parts that stop the update.
    "a:up b:down, a:up b:down, ''",
    "a:up b:down, a:up b:up,   BGPPeer b",
    "a:down,      b:up,        BGP",
    "a:down,      a:down,      ''"
  })
  void sessions_areComparedForEachPeer_andAsAWhole(String own, String old, String part) {
    assertThat(compare(sessions(own), Map.of(pod("n", "old", true), sessions(old))).ofRevision())
        .map(fault -> fault.part().toString())
        .isEqualTo(part.isEmpty() ? List.of() : List.of(part));
  }

  private static Map<SpeakerPart, PartState> sessions(String text) {
    List<SessionState> sessions =
        List.of(text.split(" ", -1)).stream()
            .map(one -> new SessionState(one.substring(0, 1), "", "", one.endsWith("up"), ""))
            .toList();
    return TrialChecks.ofRouter(new RouterReport("n", "", List.of(), sessions), List.of());
  }

  @Test
  void state_givesTheFaultsOfTheNodeRulesAndTheAllocator_ifItHasThem() {
    String state =
        """
        {"rings": {"enabled": true, "problem": "no nft"}, "rules": {"failures": []},
         "problems": [{"code": "NoAddress", "message": "x"}, {"code": "TokenRejected", "message": "no"}]}
        """;

    assertThat(TrialChecks.ofState(Json.parse(state)))
        .isEqualTo(
            Map.of(
                Kind.NODE_RULES.part(),
                new PartState.Fails("no nft"),
                Kind.RULE_FEATURES.part(),
                PartState.WORKS,
                Kind.ALLOCATOR.part(),
                new PartState.Fails("no")));
    assertThat(TrialChecks.ofState(Json.parse("{}"))).isEmpty();
  }

  @Test
  void missingPermission_stopsTheUpdate_althoughItWorksForNoOtherSpeaker() {
    var own = Map.of(Kind.PERMISSIONS.part(), BROKEN);

    assertThat(compare(own, Map.of(pod("n", "old", true), Map.of())).ofRevision()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"'{}', 0", "'{done: true}', 1"})
  void failedSelfTest_stopsTheUpdate_onlyIfTheEarlierSpeakersHavePassedIt(String old, int faults) {
    var own = withSelfTest("{done: true, failures: [{purpose: skip, error: no}]}");

    assertThat(compare(own, Map.of(pod("n", "old", true), withSelfTest(old))).ofRevision())
        .hasSize(faults);
  }

  @ParameterizedTest
  @CsvSource({
    "'', an eBPF data plane replaces kube-proxy, 0",
    "'', an eBPF data plane replaces kube-proxy; the eBPF program needs Linux 6.6, 0",
    "'', the kernel has no module nft_dup_ipv4, 1",
    "a kernel module is probably missing, the kernel has no module nft_dup_ipv4, 0"
  })
  void rulesThatEndWithTheUpdate_stopIt_unlessCiliumReplacesKubeProxy(
      String old, String own, int faults) {
    assertThat(compare(withRings(own), Map.of(pod("n", "old", true), withRings(old))).ofRevision())
        .hasSize(faults);
  }

  @ParameterizedTest
  @CsvSource({"the kernel has no module nft_dup_ipv4, true", "'', false"})
  void programInPlaceOfDup_isRecordedAsAFailure_soThatARollbackPasses(
      String problem, boolean fails) {
    var recorded = TrialChecks.recorded(withRings(""), problem);

    assertThat(recorded.get(SpeakerPart.Kind.NODE_RULES.part()) instanceof PartState.Fails)
        .isEqualTo(fails);
  }

  @ParameterizedTest
  @CsvSource({"an eBPF data plane replaces kube-proxy, 0", "out of memory, 1"})
  void featureEndsWhileTheProgramRuns_stopsTheUpdate_unlessItNeedsKubeProxy(
      String error, int faults) {
    String state =
        "{rings: {enabled: true}, rules: {failures: [{purpose: 'skip dead pods', error: '%s'}]}}";
    var own = TrialChecks.ofState(Json.parse(state.formatted(error)));

    assertThat(compare(own, Map.of(pod("n", "old", true), withRings(""))).ofRevision())
        .hasSize(faults);
  }

  private static Map<SpeakerPart, PartState> withRings(String problem) {
    String state = "{rings: {enabled: true, problem: '%s'}}".formatted(problem);
    return TrialChecks.ofState(Json.parse(state));
  }

  private static Map<SpeakerPart, PartState> withSelfTest(String result) {
    String state = "{rings: {enabled: true}, rules: {selfTest: %s}}".formatted(result);
    return TrialChecks.ofState(Json.parse(state));
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the other node's earlier sessions, if it has recorded them, and the number of
    // faults.
    "a:down, 2",
    "a:up,   0",
    "'',     0"
  })
  void lastSessionBreaks_thePeerIsBlamed_unlessTheOtherNodesSessionHasNeverWorked(
      String earlier, int faults) {
    var trial = TrialRecord.first("1", "old", false, TrialRecord.Predecessor.UNKNOWN);
    if (!earlier.isEmpty()) {
      var before =
          new TrialRecord.Predecessor(
              Optional.of(
                  trial.with(Parts.of(sessions(earlier))).with(Parts.of(sessions("a:down")))),
              Parts.UNKNOWN);
      trial = TrialRecord.first("2", "old", false, before).thatPassed();
    }
    var other = pod("n", "old", true);

    var found =
        TrialFaults.of(
            new PodUpdate(pod("own", "new", false), List.of(other)),
            Parts.of(sessions("a:up")),
            sessions("a:down"),
            Map.of(other, TrialChecks.withHistory(sessions("a:down"), trial)));

    assertThat(found.ofRevision()).hasSize(faults);
  }
}
