package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Flow.TcpState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConntrackSettingsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # client waits | pod waits | seconds left | state
          false          | false     | 86399        | WORKING
          false          | false     | 86398        | IDLE
          false          | false     | 299          | IDLE
          false          | false     | 431999       | IDLE
          false          | true      | 299          | WORKING
          false          | true      | 298          | IDLE
          true           | false     | 299          | WAITING
          true           | true      | 300          | WAITING
          true           | false     | 298          | STALLED
          """)
  void state_followsFromTheFlagsAndTheRemainingTime(
      boolean clientWaits, boolean podWaits, int remaining, TcpState expected) {
    assertThat(new ConntrackSettings(86_400, 300, true).state(clientWaits, podWaits, remaining))
        .isEqualTo(expected);
  }
}
