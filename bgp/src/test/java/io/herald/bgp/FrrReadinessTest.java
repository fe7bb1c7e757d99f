package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class FrrReadinessTest {

  @TempDir Path folder;

  /** Each word is a peer, whose session is established (+) or not (-). */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''    | ''    | true
          ''    | a-    | true
          a+ b+ | a- b- | false
          a+ b+ | a+ b- | false
          a+ b+ | a+ b+ | true
          a+ b- | a+ b- | true
          a+ b+ | a+    | true
          a+    | a+ b- | true
          """)
  void newPod_isReady_onceThePeersOfThePreviousOneAreBack(String before, String now, boolean ready)
      throws IOException {
    new FrrReadiness(folder).observe(sessions(before));
    // The sessions of a pod that is stopping end before its bgpd does.
    new FrrReadiness(folder).observe(sessions(before.replace('+', '-')));
    Files.delete(folder.resolve("ready"));

    new FrrReadiness(folder).observe(sessions(now));

    assertThat(Files.exists(folder.resolve("ready"))).isEqualTo(ready);
  }

  @ParameterizedTest
  @CsvSource({"a-, true", "a+, false"})
  void newPod_waitsForTheAllocator_onlyIfTheNodeHasHadASession(String before, boolean ready)
      throws IOException {
    new FrrReadiness(folder).observe(sessions(before));
    Files.delete(folder.resolve("ready"));

    new FrrReadiness(folder).observeUnknownPeers();

    assertThat(Files.exists(folder.resolve("ready"))).isEqualTo(ready);
  }

  private static List<Session> sessions(String words) {
    return Pattern.compile("(\\w)([+-])")
        .matcher(words)
        .results()
        .map(
            word ->
                new Session(
                    word.group(1), "", "", word.group(2).equals("+"), "", "", 0, Optional.empty()))
        .toList();
  }
}
