package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.testing.NeedsRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Node A gives up an address gracefully, and B answers clients that resolve it again. The tests use
 * real frames and the client's kernel.
 */
@NeedsRoot
class RetirementIT {
  private static final String V4 = "192.168.1.210";
  private static final String V6 = "2001:db8::210";

  private Lan lan;

  @BeforeEach
  void makeLan() {
    lan = new Lan();
    for (Agent node : new Agent[] {lan.nodeA, lan.nodeB()}) {
      node.ask("pools 192.168.1.200-192.168.1.220 2001:db8::200-2001:db8::2ff");
      node.ask("speakers " + Lan.MAC_A + " " + Lan.MAC_B);
      node.ask("join " + V4);
      node.ask("join " + V6);
    }
  }

  @AfterEach
  void removeLan() {
    if (lan != null) {
      lan.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {V4, V6})
  void clientThatKnowsTheOwner_staysWithIt_oneThatResolvesAgain_learnsTheSuccessor(String address) {
    lan.nodeA.ask("announce " + address);
    lan.clientResolves(address, Lan.MAC_A);
    lan.nodeA.ask("retire " + address);
    lan.nodeB().ask("answer-new-clients " + address);

    // The kernel verifies an unconfirmed entry with a unicast request to the owner.
    lan.client.ip("neigh change " + address + " dev eth0 nud probe");
    await()
        .untilAsserted(
            () -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_A, "REACHABLE"));

    lan.clientResolves(address, Lan.MAC_B);
    lan.client.ip("neigh change " + address + " dev eth0 nud probe");
    await()
        .untilAsserted(
            () -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_B, "REACHABLE"));

    lan.nodeA.ask("unretire " + address);
    await().untilAsserted(() -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_A));
  }

  /** The successor does not answer, or the client cannot reach it. */
  @ParameterizedTest
  @ValueSource(strings = {V4, V6})
  void successorDoesNotAnswer_theOwnerDoes(String address) {
    lan.nodeA.ask("announce " + address);
    lan.nodeA.ask("retire " + address);
    lan.clientResolves(address, Lan.MAC_A);
  }
}
