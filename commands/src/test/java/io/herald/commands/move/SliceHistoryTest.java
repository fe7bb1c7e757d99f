package io.herald.commands.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.access.Tree;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SliceHistoryTest {

  /** Each word is a slice: its address type, its number of endpoints and its generation. */
  @ParameterizedTest
  @CsvSource({
    "IPv4/3/1, true",
    "IPv4/3/1 IPv6/3/1, true",
    "IPv4/1/7 IPv6/1/7, true",
    "IPv4/3/2, false",
    "IPv4/3/1 IPv6/3/2, false",
    "IPv4/3/1 IPv4/1/1, false"
  })
  void podsAreTheSameForAllConnections_ifThereIsOneOrTheyNeverChanged(String slices, boolean same) {
    var history =
        SliceHistory.of(Stream.of(slices.split(" ", -1)).map(SliceHistoryTest::slice).toList());

    assertThat(history.sameForAllConnections()).isEqualTo(same);
  }

  @Test
  void lastChange_isTheLatestWriteOfAnySlice() {
    assertThat(SliceHistory.of(List.of(slice("IPv4/3/5"), slice("IPv6/3/2"))).changedAt())
        .contains(Instant.parse("2027-01-01T00:00:05Z"));
  }

  @Test
  void slicesThatCannotBeRead_promiseNothing() {
    assertThat(SliceHistory.of(List.of()).sameForAllConnections()).isFalse();
  }

  private static Tree slice(String word) {
    String[] parts = word.split("/", -1);
    return Tree.parse(
        """
        {"addressType": "%s", "endpoints": [%s],
         "metadata": {"generation": %3$s, "managedFields": [{"time": "2027-01-01T00:00:0%3$sZ"}]}}
        """
            .formatted(
                parts[0],
                String.join(",", Collections.nCopies(Integer.parseInt(parts[1]), "{}")),
                parts[2]));
  }
}
