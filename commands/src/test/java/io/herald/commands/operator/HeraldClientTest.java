package io.herald.commands.operator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeraldClientTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          503 error trying to reach service: dial tcp 192.168.0.11:8558: connect: connection refused | the API server cannot reach 192.168.0.11:8558: connection refused
          503 error trying to reach service: dial tcp [fd00::1]:8558: i/o timeout | the API server cannot reach [fd00::1]:8558: no answer
          403 show a token | 403 show a token
          """)
  void describeError_omitsTheTextThatLibrariesAdd(String reason, String said) {
    assertThat(HeraldClient.describeError(reason)).isEqualTo(said);
  }
}
