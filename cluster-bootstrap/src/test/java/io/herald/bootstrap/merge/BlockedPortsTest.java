package io.herald.bootstrap.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.merge.BlockedPorts.OpenPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockedPortsTest {
  private final BlockedPorts blocked = new BlockedPorts(8558, 7946);

  private List<String> at(int second, OpenPorts open) {
    return blocked.update(
        Map.of("10.0.0.2", open, "10.0.0.3", open), Duration.ofSeconds(second).toNanos());
  }

  @ParameterizedTest
  @CsvSource({
    "false, true, 25, TCP port 8558 is blocked",
    "true, false, 25, TCP port 7946 is blocked",
    "false, false, 120, TCP ports 7946 and 8558 do not answer",
    "true, true, 120, TCP ports 7946 and 8558 of the other nodes"
  })
  void persistentFinding_isReportedOnceWithThePort(
      boolean management, boolean mesh, int seconds, String text) {
    OpenPorts open = new OpenPorts(management, mesh);
    assertThat(at(0, open)).isEmpty();
    assertThat(at(seconds - 1, open)).isEmpty();
    assertThat(at(seconds, open)).singleElement().asString().contains("10.0.0.2, 10.0.0.3", text);
    assertThat(at(1000, open)).isEmpty();

    blocked.update(Map.of(), 0);
    assertThat(at(2000, open)).isEmpty();
    assertThat(at(2000 + seconds, open)).as("it has come back").hasSize(1);
  }

  @Test
  void speakerThatStartsSlowly_isNotReported() {
    assertThat(at(0, new OpenPorts(false, false))).isEmpty();
    assertThat(at(90, new OpenPorts(true, false))).isEmpty();
    assertThat(at(120, new OpenPorts(true, true))).isEmpty();
  }

  @Test
  void formerMemberThatIsDown_isNotReported() {
    Set<String> listed = Set.of("10.0.0.2", "10.0.0.3");
    blocked.recordMembers(listed, Set.of("10.0.0.2"));
    blocked.recordMembers(listed, Set.of());
    at(0, new OpenPorts(false, false));
    assertThat(at(600, new OpenPorts(false, false)))
        .singleElement()
        .asString()
        .contains("10.0.0.3")
        .doesNotContain("10.0.0.2");
  }
}
