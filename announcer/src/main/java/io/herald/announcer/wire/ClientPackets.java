package io.herald.announcer.wire;

import static io.herald.packets.frame.TcpSegment.ACK;
import static io.herald.packets.frame.TcpSegment.PSH;
import static io.herald.packets.frame.TcpSegment.RST;
import static io.herald.packets.frame.TcpSegment.SYN;

import io.herald.health.forwarding.ClientWatch.Sample;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.packets.frame.TransportPacket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides from the packets that have entered and left a node whether it serves its clients.
 *
 * @param exposures returns the ports and source ranges of a Service, if they are known
 */
record ClientPackets(String node, Plan plan, Function<ServiceKey, Optional<Exposure>> exposures) {
  Sample judge(List<TransportPacket> received, List<TransportPacket> sent) {
    List<TransportPacket> answers = sent.stream().filter(this::isAnswer).toList();
    if (answers.stream().anyMatch(answer -> (answer.flags() & (SYN | ACK)) == (SYN | ACK))) {
      return Sample.ACCEPTED;
    }
    if (!answers.isEmpty() || passesDatagram(received, sent)) {
      return Sample.SERVED;
    }
    return received.stream()
            .anyMatch(
                packet ->
                    isRequest(packet) && isInPool(packet.destination()) && shouldServe(packet))
        ? Sample.UNANSWERED
        : Sample.NO_CLIENTS;
  }

  /** A reset from the node's own kernel is no answer, because a forward chain may send it. */
  private boolean isAnswer(TransportPacket packet) {
    return isInPool(packet.source())
        && !isProbePort(packet, packet.destinationPort())
        && ((packet.flags() & RST) == 0 || SynProber.wasForwarded(packet.hopLimit()));
  }

  /**
   * Returns whether a client's datagram has left for a pod. Servers such as syslog never answer.
   */
  private boolean passesDatagram(List<TransportPacket> received, List<TransportPacket> sent) {
    Set<Integer> contents =
        received.stream()
            .filter(packet -> packet.protocol().equals(Ports.UDP) && isInPool(packet.destination()))
            .map(TransportPacket::content)
            .collect(Collectors.toSet());
    return sent.stream()
        .filter(packet -> packet.protocol().equals(Ports.UDP) && !isInPool(packet.destination()))
        .anyMatch(packet -> contents.contains(packet.content()));
  }

  private static boolean isRequest(TransportPacket packet) {
    return !packet.protocol().equals(Ports.TCP)
        || ((packet.flags() & (SYN | PSH)) != 0 && !isProbePort(packet, packet.sourcePort()));
  }

  private static boolean isProbePort(TransportPacket packet, int port) {
    return packet.protocol().equals(Ports.TCP)
        && port >= ProbeTarget.FIRST_SOURCE_PORT
        && port <= ProbeTarget.LAST_SOURCE_PORT;
  }

  /**
   * Returns whether a working node would pass the packet to a pod, which leaves out port scans. Of
   * the addresses that only BGP announces, the plan has just those among the probe targets.
   */
  private boolean shouldServe(TransportPacket packet) {
    return plan.assignment(packet.destination())
        .map(
            planned ->
                planned.isOwnedBy(node)
                    && !planned.unready()
                    && planned.services().stream()
                        .anyMatch(
                            key -> exposures.apply(key).filter(e -> admits(e, packet)).isPresent()))
        .orElseGet(() -> plan.probeTargets().stream().anyMatch(target -> admits(target, packet)));
  }

  private static boolean admits(Exposure service, TransportPacket packet) {
    return service
            .ports()
            .containsValue(new ServicePort(packet.protocol(), packet.destinationPort()))
        && (!service.restricted()
            || service.sourceRanges().stream().anyMatch(range -> range.contains(packet.source())));
  }

  private boolean admits(ProbeTarget target, TransportPacket packet) {
    return !target.apiServer()
        && target.isForwardedBy(node)
        && target.address().equals(packet.destination())
        && target.port() == packet.destinationPort()
        && packet.protocol().equals(Ports.TCP);
  }

  private boolean isInPool(IpAddress address) {
    return plan.pools().stream().anyMatch(range -> range.contains(address));
  }
}
