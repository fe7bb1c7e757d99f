package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static io.herald.speaker.simulation.kubernetes.LoadBalancer.GAME;
import static io.herald.speaker.simulation.kubernetes.LoadBalancer.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.Deployment;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of faults that overlap. Random histories have found each of these cases. */
@Tag("simulation")
class CombinedFaultsTest extends Scenario {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeWithoutItsSpeakerIsBackBriefly_itsSilencesDoNotAddUp(boolean paused) {
    LoadBalancer web = expose(deployEverywhere(false), HTTP);
    start();
    Machine owner = owner(web);

    silence(owner, 100);
    owner.silent(true);
    if (paused) {
      owner.pause(12_000 * MS);
    } else {
      owner.kill();
    }
    silence(owner, 3700);
    run(300);
    silence(owner, 4000);
    run(5000);

    assertThat(finish().disturbed()).isZero();
  }

  @Test
  void standbyIsPausedWhileTheOwnerReturns_thePauseIsNoProof() {
    LoadBalancer web = expose(deployEverywhere(2, false), HTTP);
    start();
    Machine owner = owner(web);

    silence(owner, 500);
    owner.kill();
    silence(owner, 2000);
    otherThan(owner).pause(7000 * MS);
    run(12_000);

    assertThat(finish().disturbed()).isZero();
  }

  @Test
  void firewallDropsTheProbes_andThenTheApiServerFails_nothingMoves() {
    LoadBalancer game = expose(deployEverywhere(2, false), GAME);
    start();
    Machine owner = owner(game);

    owner.dropProbes(true);
    run(8000);
    world.kubernetes.api.stopped = true;
    run(15_000);

    assertThat(finish().disturbed()).isZero();
  }

  @Test
  void standbyDiesJustAfterItsTakeover_theOwnerCallsItsClientsBack() {
    LoadBalancer web = expose(deployEverywhere(2, true), HTTP);
    start();
    Machine owner = owner(web);

    silence(owner, 900);
    assertThat(owner(web)).isNotSameAs(owner);
    otherThan(owner).powerOff();
    run(3000);

    assertThat(owner(web)).isSameAs(owner);
  }

  @Test
  void standbyIsBackLongBeforeAllOthers_itKeepsItsClients() {
    LoadBalancer web = expose(deployEverywhere(false), HTTP);
    start();
    Machine standby = firstStandby(web);

    world.machines.forEach(machine -> machine.silent(machine != standby));
    run(10_000);
    assertThat(owner(web)).isSameAs(standby);
    world.machines.forEach(machine -> machine.silent(false));
    run(10_000);

    finish();
    assertThat(owner(web)).isSameAs(standby);
  }

  /** MetalLB needs between 5 and 7 s. */
  @ParameterizedTest
  @ValueSource(ints = {200, 1500})
  void standbyStartsAfterTheOwnerDied_theTakeoverIsNotDelayed(int millisLater) {
    LoadBalancer web = expose(deployEverywhere(false), HTTP);
    start();
    Machine owner = owner(web);
    Machine standby = firstStandby(web);
    standby.kill();
    run(3000);

    owner.powerOff();
    run(millisLater);
    standby.start();
    run(5500 - millisLater);

    assertThat(owner(web)).as("%s", world.timeline).isNotSameAs(owner);
  }

  @Test
  void startingSpeakerIsTheOnlyStandby_itLearnsOfTheOutageFromTheVote() {
    world = new World(SEED, 4, false);
    Deployment app = world.kubernetes.deploy(world.kubernetes.nodes.subList(0, 2));
    LoadBalancer web = world.kubernetes.expose(app, List.of(HTTP), service -> service.local = true);
    start();
    Machine owner = owner(web);
    Machine standby = firstStandby(web);
    world.kubernetes.api.stopped = true;
    standby.kill();
    run(3000);

    owner.powerOff();
    standby.start();
    run(3000 + 7500);

    assertThat(owner(web)).as("%s", world.timeline).isSameAs(standby);
  }

  @Test
  void withRules_mostlySilentNode_leavesTheRingAfterItsProof() {
    expose(deployEverywhere(true), HTTP);
    start();
    Machine victim = world.machines.get(1);

    for (int i = 0; i < 10; i++) {
      silence(victim, 4000);
      run(500);
    }
    silence(victim, 2000);

    assertThat(world.traffic.kernel(world.machines.get(0)).ring.next()).isNotSameAs(victim);
  }

  private Machine firstStandby(LoadBalancer service) {
    var planned = owner(service).speaker.plan().assignment(service.address).orElseThrow();
    return world.machine(planned.candidates().get(1).node());
  }
}
