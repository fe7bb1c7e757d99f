package io.herald.speaker.simulation.traffic;

import io.herald.health.forwarding.ClientWatch;
import io.herald.model.net.Flow;
import io.herald.model.plan.Plan;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.kubernetes.Endpoint;
import org.jspecify.annotations.Nullable;

/** What a speaker sees of the clients on its interface, while it watches them. */
final class SimulatedClientWatch implements ClientWatch {
  private final Machine machine;
  private @Nullable Plan plan;
  private Sample seen = Sample.NO_CLIENTS;

  SimulatedClientWatch(Machine machine) {
    this.machine = machine;
  }

  @Override
  public Sample sample(Plan next) {
    Sample result = plan == null ? Sample.NO_CLIENTS : seen;
    plan = next;
    seen = Sample.NO_CLIENTS;
    return result;
  }

  @Override
  public void stop() {
    plan = null;
  }

  void recordArrival(Packet packet) {
    if (plan != null
        && plan.assignment(packet.address()).filter(it -> it.isOwnedBy(machine.name)).isPresent()
        && machine.world.kubernetes.servicesAt(packet.address()).stream()
            .filter(service -> service.ports.stream().anyMatch(packet::goesTo))
            .anyMatch(service -> service.endpoints().stream().anyMatch(Endpoint::ready))) {
      record(Sample.UNANSWERED);
    }
  }

  void recordForwarded(Packet packet, Reply reply) {
    if (packet.isSyn() && reply.isAccepted()) {
      record(Sample.ACCEPTED);
    } else if (packet.protocol() == Flow.UDP || reply != Reply.NONE) {
      record(Sample.SERVED);
    }
  }

  private void record(Sample sample) {
    seen = sample.compareTo(seen) > 0 ? sample : seen;
  }
}
