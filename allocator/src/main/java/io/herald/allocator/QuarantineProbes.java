package io.herald.allocator;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.allocator.observation.Quarantine;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends the probes of quarantined addresses to the speakers that support them. */
final class QuarantineProbes {

  private final Address ownAddress;
  private final ActorRef<AllocatorCommand> replyTo;
  private Map<String, ActorRef<ProbeRequest>> byHostPort = Map.of();

  QuarantineProbes(Address ownAddress, ActorRef<AllocatorCommand> replyTo) {
    this.ownAddress = ownAddress;
    this.replyTo = replyTo;
  }

  /** Sets the probers that the receptionist lists. */
  void update(Set<ActorRef<ProbeRequest>> listed) {
    byHostPort =
        listed.stream()
            .collect(Collectors.toMap(this::hostPort, prober -> prober, (first, second) -> first));
  }

  private String hostPort(ActorRef<ProbeRequest> prober) {
    Address address =
        prober.path().address().hasLocalScope() ? ownAddress : prober.path().address();
    return address.getHost().orElseThrow() + ":" + address.getPort().orElseThrow();
  }

  /** Sends the probes that {@code due} returns for the speakers that can be asked. */
  void send(
      Map<String, SpeakerReport> speakers,
      Function<List<SpeakerReport>, List<Quarantine.Probe>> due) {
    List<SpeakerReport> probers =
        speakers.values().stream()
            .filter(report -> byHostPort.containsKey(report.lane().hostPort()))
            .toList();
    for (Quarantine.Probe probe : due.apply(probers)) {
      Optional.ofNullable(speakers.get(probe.node()))
          .map(report -> byHostPort.get(report.lane().hostPort()))
          .ifPresent(
              prober ->
                  prober.tell(
                      new ProbeRequest(
                          probe.address(), probe.node(), probe.link(), probe.round(), replyTo)));
    }
  }
}
