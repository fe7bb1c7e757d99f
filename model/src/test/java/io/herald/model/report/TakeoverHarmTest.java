package io.herald.model.report;

import static io.herald.model.testing.Takeovers.address;
import static io.herald.model.testing.Takeovers.passing;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Assignment.Connections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the takeover of an address that "a" owns, with the standbys "b" and "c". */
class TakeoverHarmTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                           | kind | b reaches | former | down | result
          the probes return                | TCP  | a c       | -      | -    | CONNECTIONS_SURVIVE
          a filter drops them              | TCP  | c         | -      | -    | CUTS_TCP
          only UDP                         | NONE | -         | -      | -    | NO_CONNECTIONS
          SCTP                             | SCTP | a c       | -      | -    | CUTS_SCTP
          a former owner is out of reach   | TCP  | a         | c      | -    | CUTS_TCP
          a former owner is dead           | TCP  | a         | c      | c    | CONNECTIONS_SURVIVE
          the standby was the former owner | TCP  | a         | b      | -    | CONNECTIONS_SURVIVE
          the second standby decides       | TCP  | a c       | -      | b    | CUTS_TCP
          """)
  void takeover(
      String name,
      Connections kind,
      String reached,
      String former,
      String down,
      TakeoverHarm expected) {
    Assignment plain = address("a", "b", "c");
    Assignment planned =
        new Assignment(
            plain.address(),
            plain.services(),
            plain.candidates(),
            2,
            false,
            List.of(),
            List.of(former),
            false,
            kind);
    var reports = Map.of("b", passing("b", reached.split(" ")), "c", passing("c", "b"));

    assertThat(TakeoverHarm.ofFirstStandby(planned, reports, node -> !node.equals(down)))
        .contains(expected);
  }
}
