package io.herald.health.deadnodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpeakerlessProbeRoundTest {

  @ParameterizedTest(name = "{0}: {1} probes in 26 rounds")
  @CsvSource({"REFUSED, 26", "NONE, 26", "ACCEPTED, 2"})
  void rounds_leaveAStartingSpeakerAlone(TcpProbe.Result result, int probes) {
    var heartbeats = new SpeakerlessProbeRound(address -> () -> result);
    var answers = new ArrayList<Boolean>();

    for (int round = 0; round < 26; round++) {
      heartbeats.start(Map.of("node", IpAddress.parse("192.0.2.1")));
      heartbeats.finish((node, answered) -> answers.add(answered));
    }

    assertThat(answers).hasSize(probes).containsOnly(result != TcpProbe.Result.NONE);
  }
}
