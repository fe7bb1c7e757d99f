package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.HEALTHY;
import static io.herald.health.forwarding.SimulatedLan.IPV4;
import static io.herald.health.forwarding.SimulatedLan.witness;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a Service is reported that has its only pod on "n1", and does not answer there. */
class SilentServicesTest {

  private static final SimulatedLan.Network CUT_OFF =
      (from, via, address) -> Optional.of(via).filter(node -> !address.equals(IPV4));

  private static SimulatedLan cutOff(int nodes) {
    SimulatedLan lan = new SimulatedLan(nodes, 1).services(witness(IPV4, "n1")).run(15);
    lan.network = CUT_OFF;
    return lan;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 8})
  void clientsGetNoAnswer_isAnError_andNothingMoves(int nodes) {
    SimulatedLan lan = cutOff(nodes);
    lan.failingClients.add(IPV4);

    assertThat(lan.run(20).problems("n1")).containsExactly("NoAnswer");
    assertThat(lan.run(60).everReported)
        .singleElement()
        .matches(Problem::isError)
        .extracting(Problem::line)
        .asString()
        .contains("default/web", "neither its clients nor probes through n1", "forward chain");
    assertThat(lan.everMoved).isEmpty();
    assertThat(lan.everFailed).isEmpty();
  }

  @Test
  void noClientHasFailed_nothingIsProbed() {
    SimulatedLan lan = cutOff(3).run(60);

    assertThat(lan.everReported).isEmpty();
    assertThat(lan.sentToTenants).isZero();
  }

  @Test
  void podRestarts_isNotReported_althoughItsClientsHaveFailed() {
    SimulatedLan lan = cutOff(3);
    lan.failingClients.add(IPV4);
    lan.run(12).network = HEALTHY;

    assertThat(lan.run(60).everReported).isEmpty();
  }

  @Test
  void podAnswersAgain_theErrorEnds_withoutAnotherClient() {
    SimulatedLan lan = cutOff(3);
    lan.failingClients.add(IPV4);
    lan.run(30).network = HEALTHY;

    assertThat(lan.run(3).problems("n1")).isEmpty();
  }

  @Test
  void firewallHasAlwaysDroppedAllProbes_isOnlyAWarning() {
    SimulatedLan lan = new SimulatedLan(3, 1).services(witness(IPV4, "n1"));
    lan.network = (from, via, address) -> Optional.of(via).filter(node -> !node.equals("n1"));
    lan.failingClients.add(IPV4);

    assertThat(lan.run(40).problems("n1")).containsExactly("NoAnswer");
    assertThat(lan.everReported).noneMatch(Problem::isError);
  }

  @Test
  void requestedProbesFallSilent_isAWarning_untilAClientGetsAnAnswer() {
    SimulatedLan lan =
        new SimulatedLan(3, 1).services(new ProbeTarget(IPV4, 80, Set.of("n1"))).run(15);
    lan.network = CUT_OFF;

    assertThat(lan.run(20).problems("n1")).containsExactly("NoAnswer");
    assertThat(lan.everReported).noneMatch(Problem::isError);
    lan.startClients(IPV4);
    lan.run(2).stopClients();
    assertThat(lan.run(30).problems("n1")).isEmpty();
  }
}
