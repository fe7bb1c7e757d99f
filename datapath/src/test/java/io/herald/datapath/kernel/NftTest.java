package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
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

  @Test
  void message_skipsAListedSet() {
    String output =
        "table ip t {\n\tset s {\n\t}\n}\n/dev/stdin:1:1-5: Error: not found\nflush chain\n^^^\n";

    assertThat(Nft.message(1, output))
        .isEqualTo("nft ended with status 1: Error: not found: flush chain");
  }

  @Test
  void programThatHangs_isTerminated_andTheMessageReportsIt() {
    Nft nft = new Nft(List.of("sh", "-c", "exec sleep 60", "sh"), Duration.ofSeconds(1));

    assertThatThrownBy(nft::tables).hasMessageContaining("did not finish within 1 s");
  }
}
