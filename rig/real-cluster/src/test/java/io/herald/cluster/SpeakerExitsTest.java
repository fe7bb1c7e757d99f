package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.apiserver.json.Json;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpeakerExitsTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the rig kills it, 137, Error, false, this, true",
    "the kubelet kills it, 137, Error, false, , false",
    "the rig killed its predecessor, 137, Error, false, other, false",
    "it runs out of memory, 137, OOMKilled, false, this, false",
    "its node loses power, 255, Unknown, false, this, true",
    "it vanishes, 255, Unknown, false, , false",
    "it crashes before its node loses power, 1, Error, false, this, false",
    "it stops although its pod stays, 0, Completed, false, , false",
    "it stops with its pod, 0, Completed, true, , true",
    "it is stopped while it starts, 143, Error, true, , true",
    "its start is cancelled, 128, StartError, true, , true",
    "it cannot start, 128, StartError, false, , false",
    "it crashes while it stops, 1, Error, true, , false",
    "it hangs while it stops, 137, Error, true, , false",
    "it is deleted before it starts, 137, ContainerStatusUnknown, true, , true",
    "its node is reinstalled, 137, ContainerStatusUnknown, false, other, true",
    "its record vanishes, 137, ContainerStatusUnknown, false, , false"
  })
  void exit_isAskedFor_onlyAfterARecordedKillOrAsACleanStop(
      String what, int code, String reason, boolean terminating, String killed, boolean askedFor) {
    var end =
        Json.object()
            .put("exitCode", code)
            .put("reason", reason)
            .put("containerID", "containerd://this");

    assertThat(
            SpeakerExits.isAskedFor(end, terminating, killed == null ? Set.of() : Set.of(killed)))
        .isEqualTo(askedFor);
  }
}
