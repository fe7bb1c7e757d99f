package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.World.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pauses the allocator's speaker while the only pod of a Service with policy Local moves. */
@Tag("simulation")
class PausedAllocatorTest {

  @ParameterizedTest(name = "for {0} ms")
  @ValueSource(ints = {1000, 1900, 2500, 8000})
  void addressFollowsOnceAndSoon_andTheLeaseStays(int pause) {
    World world = new World(pause, 3, false);
    Kubernetes kubernetes = world.kubernetes;
    world.run(8000 * MS);
    Machine holder = world.machine(kubernetes.api.lease.holder());
    List<Machine> others = world.machines.stream().filter(any -> any != holder).toList();
    Deployment app = kubernetes.deploy(List.of(kubernetes.node(others.get(0))));
    LoadBalancer service =
        kubernetes.expose(app, List.of(LoadBalancer.HTTP), created -> created.local = true);
    world.run(3000 * MS);
    Machine target = others.get(1);
    long epoch = target.speaker.plan().assignment(service.address).orElseThrow().epoch();

    holder.pause(pause * MS);
    Pod old = app.pods.get(0);
    app.addReadyPod(kubernetes.node(target));
    app.pods.remove(old);
    app.scale(1);
    app.remove(old);
    int waited = 0;
    for (; !target.answers(service.address) && waited < 10_000; waited += 50) {
      world.run(50 * MS);
    }
    world.run(20_000 * MS);

    assertThat(waited).isLessThan(2600);
    assertThat(target.speaker.plan().assignment(service.address).orElseThrow())
        .matches(planned -> planned.isOwnedBy(target.name))
        .returns(epoch + 1, planned -> planned.epoch());
    assertThat(kubernetes.api.lease.holder()).isEqualTo(holder.name);
    assertThat(world.machines)
        .filteredOn(machine -> machine.speaker.elector.plans())
        .containsExactly(holder);
  }
}
