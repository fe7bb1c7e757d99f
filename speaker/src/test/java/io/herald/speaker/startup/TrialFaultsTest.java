package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.model.state.StateDocument;
import io.herald.speaker.startup.SpeakerPart.Kind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        new PodUpdate(pod("own", "new", false), List.copyOf(all.keySet())), own, all);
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
  void fault_countsOnlyIfThePartWorksForAtLeastHalfOfTheOthers(String speakers, String blamed) {
    Map<Pod, Map<SpeakerPart, PartState>> others = new HashMap<>();
    for (String speaker : speakers.split(" ", -1)) {
      others.put(
          pod(
              "n" + others.size(),
              speaker.startsWith("old") ? "old" : "new",
              !speaker.startsWith("trial")),
          speaker.endsWith("unknown")
              ? Map.of()
              : Map.of(FRR, speaker.endsWith("works") ? PartState.WORKS : BROKEN));
    }

    var fault = List.of(new TrialFaults.Fault(FRR, "broken"));
    assertThat(compare(Map.of(FRR, BROKEN), others))
        .isEqualTo(
            new TrialFaults(
                blamed.equals("revision") ? fault : List.of(),
                blamed.equals("node") ? fault : List.of()));
    assertThat(compare(Map.of(FRR, PartState.WORKS), others)).isEqualTo(TrialFaults.NONE);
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

    assertThat(TrialChecks.ofState(StateDocument.read(Tree.parse(state).fields())))
        .isEqualTo(
            Map.of(
                Kind.NODE_RULES.part(),
                new PartState.Fails("no nft"),
                Kind.RULE_FEATURES.part(),
                PartState.WORKS,
                Kind.ALLOCATOR.part(),
                new PartState.Fails("no")));
    assertThat(TrialChecks.ofState(StateDocument.EMPTY)).isEmpty();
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
    "'', the kernel has no module nft_dup_ipv4, 1",
    "a kernel module is probably missing, the kernel has no module nft_dup_ipv4, 0"
  })
  void rulesThatEndWithTheUpdate_stopIt_unlessCiliumReplacesKubeProxy(
      String old, String own, int faults) {
    assertThat(compare(withRings(own), Map.of(pod("n", "old", true), withRings(old))).ofRevision())
        .hasSize(faults);
  }

  private static Map<SpeakerPart, PartState> withRings(String problem) {
    String state = "{rings: {enabled: true, problem: '%s'}}".formatted(problem);
    return TrialChecks.ofState(StateDocument.read(Tree.parse(state).fields()));
  }

  private static Map<SpeakerPart, PartState> withSelfTest(String result) {
    String state = "{rings: {enabled: true}, rules: {selfTest: %s}}".formatted(result);
    return TrialChecks.ofState(StateDocument.read(Tree.parse(state).fields()));
  }
}
