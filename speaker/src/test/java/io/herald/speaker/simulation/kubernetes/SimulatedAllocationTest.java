package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.traffic.Clients;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real allocators against the model of the API server. {@link ServiceStatuses} checks each
 * write.
 */
@Tag("simulation")
class SimulatedAllocationTest {
  private final World world = new World(1, 3, false);
  private final Kubernetes kubernetes = world.kubernetes;

  @Test
  void holderLosesPower_successorPlansEarly_andAllocatesOnlyWithTheLease() {
    LoadBalancer first = addService();
    world.run(10_000 * MS);
    IpAddress before = first.address;

    holder().powerOff();
    LoadBalancer second = addService();
    world.run(6000 * MS);
    assertThat(world.machines)
        .filteredOn(machine -> machine.running && machine.speaker.elector.plans())
        .hasSize(1);
    assertThat(second.address).isNull();

    world.run(12_000 * MS);
    assertThat(first.address).isNotNull().isEqualTo(before);
    assertThat(second.address).isNotNull().isNotEqualTo(before);
    assertThat(world.machines).filteredOn(machine -> machine.answers(second.address)).hasSize(1);
  }

  @Test
  void holderIsPausedBeyondItsLease_resumes_givesNoAddressTwice() {
    world.run(10_000 * MS);
    Machine first = holder();

    first.pause(25_000 * MS);
    for (int i = 0; i < 4; i++) {
      addService();
      world.run(8000 * MS);
    }

    assertThat(holder()).isNotSameAs(first);
    assertThat(first.speaker.elector.plans()).isFalse();
    assertThat(kubernetes.services)
        .extracting(service -> service.address)
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @Test
  void writesAreRefused_localPodMoves_addressFollowsIt() {
    LoadBalancer service = addService();
    service.local = true;
    service.selected = kubernetes.deploy(List.of(kubernetes.nodes.get(0)));
    service.publish();
    world.run(10_000 * MS);
    kubernetes.api.refusesWrites = true;
    world.run(20_000 * MS);

    service.selected.addReadyPod(kubernetes.nodes.get(1));
    kubernetes.nodes.get(0).cordon(true);
    kubernetes.nodes.get(2).cordon(true);
    kubernetes.nodes.get(0).evictPods();
    world.run(2000 * MS);

    assertThat(world.machines)
        .filteredOn(machine -> machine.answers(service.address))
        .containsExactly(world.machines.get(1));
  }

  @Test
  void ownerIsCutOffWithTheApiServer_returns_itsPodsAreNotMarkedAfterwards() {
    ClusterNode first = kubernetes.nodes.get(0);
    kubernetes.api.host = first;
    Deployment app = kubernetes.deploy(List.of(first));
    LoadBalancer service =
        kubernetes.expose(app, List.of(LoadBalancer.HTTP), it -> it.local = true);
    world.run(10_000 * MS);

    app.addReadyPod(kubernetes.nodes.get(1));

    world.run(2000 * MS);
    Clients clients = world.traffic.startClients();

    first.machine.silent(true);
    world.run(20_000 * MS);

    first.machine.silent(false);
    world.run(20_000 * MS);
    clients.finish();

    assertThat(clients.tally.marks).isZero();

    assertThat(world.machines)
        .filteredOn(machine -> machine.answers(service.address))
        .containsExactly(world.machines.get(1));
  }

  @Test
  void ownerIsCutOffWithTheApiServer_itsLocalPodIsReplaced_successorKeepsItsSessions() {
    ClusterNode first = kubernetes.nodes.get(0);
    kubernetes.api.host = first;
    Deployment app = kubernetes.deploy(List.of(first));
    LoadBalancer service =
        kubernetes.expose(app, List.of(LoadBalancer.HTTP), it -> it.local = true);
    world.run(10_000 * MS);
    Pod replaced = app.pods.get(0);
    app.addReadyPod(kubernetes.nodes.get(1));
    kubernetes.nodes.subList(1, 3).forEach(node -> node.cordon(true));
    world.run(2000 * MS);
    Clients clients = world.traffic.startClients();

    first.machine.silent(true);
    world.run(20_000 * MS);
    first.kubelet.exit(replaced);
    world.run(22_000 * MS);
    first.machine.silent(false);
    world.run(20_000 * MS);
    clients.finish();

    assertThat(clients.tally.marks).isZero();
    assertThat(app.pods).filteredOn(pod -> pod.node == first && pod.ready).hasSize(1);
    assertThat(world.machines)
        .filteredOn(machine -> machine.answers(service.address))
        .containsExactly(world.machines.get(1));
  }

  @Test
  void writesAreRefused_serviceAsksForAnotherAddress_keepsTheOldOneUntilItIsWritten() {
    LoadBalancer service = addService();
    world.run(10_000 * MS);
    IpAddress old = service.address;
    kubernetes.api.refusesWrites = true;

    service.annotations.put(ServiceAnnotation.LOAD_BALANCER_IPS.key(), "192.168.1.250");
    service.publish();
    world.run(20_000 * MS);
    assertThat(world.machines).filteredOn(machine -> machine.answers(old)).hasSize(1);

    kubernetes.api.refusesWrites = false;
    world.run(10_000 * MS);
    assertThat(service.address).hasToString("192.168.1.250");
    assertThat(world.machines)
        .noneMatch(machine -> machine.answers(old))
        .anyMatch(machine -> machine.answers(service.address));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void greedyServicesComeAndGo_speakersRestart_poolsKeepTheirOrderAndTheBroadcastAddressIsLast(
      long seed) {
    kubernetes.pools =
        List.of(
            Manifests.pool("all", "192.168.1.248/29"),
            Manifests.preferredPool("first", "192.168.1.200/32"));
    Random random = new Random(seed);
    Deployment app = kubernetes.deploy(kubernetes.nodes);
    world.run(10_000 * MS);
    for (int step = 0; step < 16; step++) {
      if (random.nextInt(4) == 0) {
        List<Machine> restarted = random.nextBoolean() ? world.machines : List.of(holder());
        restarted.forEach(Machine::kill);
        world.run(1000 * MS);
        restarted.forEach(Machine::start);
        world.run(30_000 * MS);
      }
      if (kubernetes.services.size() > 2) {
        kubernetes.services.get(random.nextInt(3)).delete();
        world.run(1000 * MS);
      }
      boolean firstHasRoom = kubernetes.servicesAt(IpAddress.parse("192.168.1.200")).isEmpty();
      LoadBalancer service =
          kubernetes.expose(
              app,
              List.of(LoadBalancer.HTTP),
              it -> it.annotations.put(ServiceAnnotation.ADDRESSES.key(), "16"));
      world.run(2000 * MS);

      assertThat(service.address)
          .asString()
          .matches(firstHasRoom ? ".*\\.200" : ".*\\.(24[89]|25[0-4])");
    }
  }

  private LoadBalancer addService() {
    return kubernetes.expose(
        kubernetes.deploy(kubernetes.nodes), List.of(LoadBalancer.HTTP), service -> {});
  }

  private Machine holder() {
    return world.machine(kubernetes.api.lease.holder());
  }
}
