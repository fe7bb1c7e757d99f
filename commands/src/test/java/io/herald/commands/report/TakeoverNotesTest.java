package io.herald.commands.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.sessions.TakeoverHarm;
import io.herald.model.state.StateDocument.SpeakerInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverNotesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          NO_CONNECTIONS | 5000 | is immediate, because no session depends on the announcing node
          CUTS_UDP       | 5000 | waits 5 s, because it ends UDP flows, which are sessions unless the Service has the annotation herald.io/udp-sessions: "false"
          CUTS_AFFINITY  | 7500 | waits 7.5 s, because clients with session affinity may get another pod
          NO_OTHER_POD   | 5000 | waits 5 s, because no other node has a pod to offer
          CUTS_SCTP      | 0    | is immediate, as HERALD_LIVENESS_TAKEOVER_DELAY says, and it cuts SCTP associations
          """)
  void sentence_saysWhatATakeoverWaitsFor(TakeoverHarm harm, long proofMillis, String expected) {
    var settings = new SpeakerInfo("n1", "", "", "", false, false, "", true, 0, proofMillis, false);

    assertThat(TakeoverNotes.sentence("192.0.2.1", harm, settings))
        .isEqualTo("A takeover of 192.0.2.1 " + expected + ".");
  }
}
