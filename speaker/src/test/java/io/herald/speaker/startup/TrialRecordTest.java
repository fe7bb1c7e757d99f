package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.serialization.Codec;
import io.herald.model.json.Json;
import io.herald.model.plan.MemberId;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.speaker.startup.TrialRecord.Parts;
import io.herald.speaker.startup.TrialRecord.Predecessor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests with which earlier speaker on its node a new speaker is compared. */
class TrialRecordTest {
  private static Parts rules(String state) {
    List<String> rules = List.of("NODE_RULES");
    return new Parts(
        state.equals("works") ? rules : List.of(), state.equals("fails") ? rules : List.of());
  }

  private static SpeakerReport report(long process) {
    return new SpeakerReport("n", new MemberId("n:7946#1"), List.of(), false, process);
  }

  /**
   * Each earlier speaker has a revision, a state of its rules, and the end of its run. It has
   * passed its trial, has not, or has left only its reports.
   */
  @ParameterizedTest
  @CsvSource({
    // Columns: the node's earlier speakers; the new revision; whether it restarted; the baseline.
    "'',                                           B, false, unknown",
    "A:works:passed,                               B, false, works",
    "A:fails:passed,                               B, false, fails",
    "A:works:reports,                              B, false, works",
    "A:fails:reports,                              B, false, fails",
    "A:works:reports,                              B, true,  unknown",
    // A crash, or a second attempt, does not lower the standard.
    "A:works:passed B:fails:trial,                 B, true,  works",
    "A:works:reports B:fails:trial,                B, true,  works",
    "A:works:passed B:fails:trial,                 C, false, works",
    "B:fails:trial,                                B, true,  unknown",
    // A rollback has to match nothing, and the next attempt is judged again.
    "A:works:passed B:fails:trial,                 A, false, fails",
    "A:works:passed B:fails:trial C:fails:trial,   A, false, fails",
    "A:fails:passed B:works:trial,                 A, false, fails",
    "A:fails:passed B:works:passed,                A, false, unknown",
    "A:fails:passed B:works:passed B:works:passed, A, false, unknown",
    "A:works:passed B:fails:trial A:works:passed,  B, false, works",
    // A restart without an update has to match nothing either.
    "A:works:passed,                               A, true,  unknown",
    "A:fails:passed,                               A, false, fails"
  })
  void baseline_isTheLastSpeakerThatPassed(
      String history, String revision, boolean restarted, String baseline) {
    Predecessor last = Predecessor.UNKNOWN;
    for (String speaker : history.isEmpty() ? new String[0] : history.split(" ", -1)) {
      String[] run = speaker.split(":", -1);
      TrialRecord trial = TrialRecord.first("1", run[0], false, last).with(rules(run[1]));
      last =
          new Predecessor(
              Optional.of(run[2].equals("passed") ? trial.thatPassed() : trial)
                  .filter(unused -> !run[2].equals("reports")),
              rules(run[1]));
    }

    assertThat(TrialRecord.first("2", revision, restarted, last).baseline())
        .isEqualTo(rules(baseline));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false", "3, true"})
  void record_counts_unlessAnotherSpeakerHasReportedSince(long reporter, boolean counts) {
    var trial = Optional.of(TrialRecord.first("1", "A", false, Predecessor.UNKNOWN));

    var found = TrialReplica.predecessor(3, Optional.of(report(reporter)), Optional.empty(), trial);

    assertThat(found.trial().isPresent()).isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({
    "true,  '',                                     works",
    "true,  kube-proxy runs in IPVS mode,           works",
    "false, '',                                     unknown",
    "false, the kernel has no module nft_dup_ipv4,  fails",
    "false, an eBPF data plane replaces kube-proxy, unknown"
  })
  void reportOfAnEarlierRelease_showsItsNodeRules(boolean settled, String problem, String state) {
    var status = new NodeRulesStatus(problem, settled, Set.of(), Set.of(), Map.of());
    var report = report(1).withNodeRules(Optional.of(status));

    assertThat(Parts.of(TrialChecks.ofReports(report, Optional.empty()))).isEqualTo(rules(state));
  }

  @Test
  void reportOfAnEarlierRelease_showsItsSessions_unlessFrrHadStopped() {
    var down = List.of(new SessionState("a", "", "", false, ""));
    var running = Optional.of(new RouterReport("n", "", List.of(), down));
    var stopped = Optional.of(new RouterReport("n", "no answer", List.of(), down));

    assertThat(Parts.of(TrialChecks.ofReports(report(1), running)))
        .isEqualTo(new Parts(List.of("FRR"), List.of("BGP", "BGP_SESSION/a")));
    assertThat(TrialChecks.ofReports(report(1), stopped)).isEmpty();
  }

  @Test
  void replicatedForm_staysReadable_andMayGainFields() throws IOException {
    String json =
        """
        {"process": "1", "revision": "B", "previous": "A", "passed": true, "later": 1,
         "baseline": {"working": ["NODE_RULES"]}, "parts": {"failing": ["NODE_RULES"]}}
        """;
    var expected = new TrialRecord("1", "B", "A", true, rules("works"), rules("fails"), List.of());
    Codec<TrialRecord> codec = TrialReplica.RECORDS.reports();

    assertThat(codec.read(Codec.<String>json(Json::parse, Object::toString).write(json)))
        .isEqualTo(expected);
    assertThat(codec.read(codec.write(expected))).isEqualTo(expected);
  }
}
