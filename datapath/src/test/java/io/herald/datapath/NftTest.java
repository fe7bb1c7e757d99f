package io.herald.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NftTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          139 | ''                                  | sets that a newer nft wrote, as on Debian 13 and Fedora 42
          1   | /dev/stdin:1:1-5: Error: not found  | nft ended with status 1: Error: not found
          """)
  void message_namesTheCause(int status, String output, String cause) {
    assertThat(Nft.message(status, output)).contains(cause);
  }
}
