package io.herald.commands.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import io.herald.view.Speakers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailedNodeTest {
  private static final String FAILED =
      """
      "failedNodes": [{"node": "n1", "check": "%s", "families": ["IPv4", "IPv6"]}]
      """;

  private static Speakers failing(String check) {
    return new Scene().speaker("n1", "").speaker("n2", FAILED.formatted(check)).asked();
  }

  @Test
  void failure_isInTheReportThatPlacementGets() {
    assertThat(failing("forwarding").reports())
        .map(SpeakerReport::failure)
        .containsExactly(
            Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING)), Optional.empty());
  }

  @Test
  void checkOfANewerRelease_isStillListed() {
    assertThat(failing("disk").failedNodes()).containsOnlyKeys("n1");
    assertThat(failing("disk").reports()).allMatch(report -> report.failure().isEmpty());
  }
}
