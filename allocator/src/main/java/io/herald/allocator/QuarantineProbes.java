package io.herald.allocator;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.allocator.observation.Quarantine;
import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Asks speakers to probe quarantined addresses with ARP or NDP, to find out whether the other host
 * still uses them. Only speakers that have registered for such requests are asked.
 */
final class QuarantineProbes {

  private final Address ownAddress;
  private final ActorRef<AllocatorCommand> replyTo;
  private Map<String, ActorRef<ProbeRequest>> byHostPort = Map.of();

  QuarantineProbes(Address ownAddress, ActorRef<AllocatorCommand> replyTo) {

    this.ownAddress = ownAddress;
    this.replyTo = replyTo;
  }

  /**
   * Sets the actors that accept probe requests. Each speaker registers one with Akka's
   * receptionist.
   */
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

  /** Implements {@link AllocatorEnvironment#probe}. */
  void send(Quarantine quarantine, Set<IpAddress> awaited, Map<String, SpeakerReport> speakers) {
    List<SpeakerReport> probers =
        speakers.values().stream()
            .filter(report -> byHostPort.containsKey(report.memberId().hostPort()))
            .toList();
    for (Quarantine.Probe probe : quarantine.startProbes(awaited, probers)) {
      Optional.ofNullable(speakers.get(probe.node()))
          .map(report -> byHostPort.get(report.memberId().hostPort()))
          .ifPresent(
              prober ->
                  prober.tell(
                      new ProbeRequest(
                          probe.address(), probe.node(), probe.link(), probe.round(), replyTo)));
    }
  }
}
