package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.kubernetes.LoadBalancer.DNS_TCP;
import static io.herald.speaker.simulation.kubernetes.LoadBalancer.DNS_UDP;
import static io.herald.speaker.simulation.kubernetes.LoadBalancer.GAME;
import static io.herald.speaker.simulation.kubernetes.LoadBalancer.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.Deployment;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of single faults, in a cluster of three nodes with the default settings. */
@Tag("simulation")
class SingleFaultsTest extends Scenario {
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void briefSilences_disturbNoSession_andMarkNoPod(boolean nodeRules, boolean ofTheOwner) {
    Deployment app = deployEverywhere(nodeRules);
    LoadBalancer game = expose(app, GAME);
    world.kubernetes.expose(app, List.of(HTTP), service -> service.affinity = true);
    start();
    Machine victim = ofTheOwner ? owner(game) : otherThan(owner(game));

    for (int millis : List.of(1500, 2200, 3000)) {
      silence(victim, millis);
      run(8000);
    }

    Tally tally = finish();
    assertThat(tally.opened(Session.Kind.UDP)).isPositive();
    assertThat(tally.opened(Session.Kind.AFFINITY)).isPositive();
    assertThat(tally.disturbed()).as("%s", tally).isZero();
    assertThat(tally.marks).as("%s", tally).isZero();
  }

  @Test
  void nodeOfTheOnlyPodIsSilent_nothingMoves() {
    world = new World(SEED, 3, true);
    LoadBalancer game = expose(world.kubernetes.deploy(world.kubernetes.nodes.subList(0, 1)), GAME);
    start();
    Machine owner = owner(game);
    assertThat(owner).isSameAs(world.machines.get(0));

    silence(owner, 2000);
    run(10_000);

    assertThat(finish().disturbed()).isZero();
    assertThat(owner(game)).isSameAs(owner);
  }

  /** With MetalLB, 1,558 of these 4,000 requests fail on a real cluster. */
  @Test
  void withoutRules_mostlySilentOwner_losesItsAddress() {
    LoadBalancer web = expose(deployEverywhere(false), HTTP);
    start();
    Machine owner = owner(web);

    for (int i = 0; i < 22; i++) {
      silence(owner, 4000);
      run(500);
    }

    assertThat(finish().failedRequests).isLessThanOrEqualTo(1558);
  }

  @Test
  void withoutRulesAndTheApiServer_successorIsSilentBriefly_noConnectionBreaks() {
    LoadBalancer web = expose(deployEverywhere(false), HTTP);
    start();
    world.kubernetes.api.stopped = true;
    owner(web).powerOff();
    run(25_000);
    Machine successor = owner(web);
    int before = clients.tally.disturbed();

    silence(successor, 1000);
    run(5000);

    assertThat(finish().disturbed()).isEqualTo(before);
    assertThat(owner(web)).isSameAs(successor);
  }

  @ParameterizedTest
  @CsvSource({"false, TCP", "false, UDP", "true, TCP", "true, UDP"})
  void ownerStopsForwarding_itsAddressMovesWithinTenSeconds(boolean nodeRules, String protocol) {
    LoadBalancer service = expose(deployEverywhere(nodeRules), new ServicePort(protocol, 7777));
    start();
    Machine owner = owner(service);

    owner.forwarding(false);
    run(10_000);

    assertThat(owner(service)).isNotSameAs(owner);
    finish();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firewallDropsOnlyTheProbes_nothingMoves(boolean nodeRules) {
    LoadBalancer service = expose(deployEverywhere(nodeRules), HTTP, GAME);
    start();
    Machine owner = owner(service);

    owner.dropProbes(true);
    run(30_000);

    Tally tally = finish();
    assertThat(owner(service)).isSameAs(owner);
    assertThat(tally.disturbed() + tally.failedRequests).isZero();
  }

  /** Each port gets 40 requests a second, so this allows an outage of about half a second. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withRules_ownerLosesPower_requestsFailOnlyBriefly(boolean dns) {
    Deployment app = deployEverywhere(true);
    LoadBalancer service = dns ? expose(app, DNS_TCP, DNS_UDP) : expose(app, HTTP);
    start();

    owner(service).powerOff();
    run(30_000);

    assertThat(finish().failedRequests).isBetween(1, 20 * service.ports.size());
  }
}
