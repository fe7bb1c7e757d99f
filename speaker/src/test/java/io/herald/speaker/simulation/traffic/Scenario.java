package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.Deployment;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.List;

/** The steps from which a test builds one history by hand. */
abstract class Scenario {
  static final long SEED = Long.getLong("simulation.seed", 1);

  World world;
  Clients clients;

  Deployment deployEverywhere(boolean nodeRules) {
    return deployEverywhere(3, nodeRules);
  }

  Deployment deployEverywhere(int nodes, boolean nodeRules) {
    world = new World(SEED, nodes, nodeRules);
    return world.kubernetes.deploy(world.kubernetes.nodes);
  }

  LoadBalancer expose(Deployment app, ServicePort... ports) {
    return world.kubernetes.expose(app, List.of(ports), service -> {});
  }

  void start() {
    run(25_000);
    clients = world.traffic.measure(Clients.Load.MEASURED);
    run(1000);
    assertThat(clients.tally.failedRequests).as("before the fault").isZero();
  }

  Tally finish() {
    clients.finish();
    assertThat(clients.violations.stream().limit(3))
        .as("%s%n%s", clients.tally, world.timeline)
        .isEmpty();
    return clients.tally;
  }

  Machine owner(LoadBalancer service) {
    return clients.arp.resolve(service.address).orElseThrow();
  }

  Machine otherThan(Machine machine) {
    return world.machines.get((machine.index + 1) % world.machines.size());
  }

  void silence(Machine machine, int millis) {
    machine.silent(true);
    run(millis);
    machine.silent(false);
  }

  void run(int millis) {
    world.run(millis * MS);
  }
}
