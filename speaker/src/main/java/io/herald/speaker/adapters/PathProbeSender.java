package io.herald.speaker.adapters;

import io.herald.announcer.wire.Wire;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.kernel.host.ProbeSource;
import io.herald.model.spread.Ports;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.IpFrames;
import io.herald.packets.frame.TcpSegment;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Sends the {@link PathProbe}s with which this node tests its nftables rules, each as a raw TCP
 * segment or an empty UDP datagram. Another node returns the probe, so that it arrives here like a
 * client's packet. Not thread-safe.
 */
public final class PathProbeSender implements Consumer<List<PathProbe>> {
  private static final int FIRST_DYNAMIC_PORT = 49152;
  private static final int PORT_COUNT = 65536;

  private final Wire wire;
  private List<PathProbe> halfOpen = List.of();
  private int sourcePort;
  private int sequence;

  public PathProbeSender(Wire wire) {
    this.wire = wire;
  }

  /**
   * Sends a batch of probes from a new random source port. First it sends a TCP reset for each
   * probe of the previous batch that could reach a pod, so that the pod frees the half-open
   * connection.
   */
  @Override
  public void accept(List<PathProbe> round) {
    halfOpen.forEach(probe -> send(probe, TcpSegment.RST, sequence + 1));
    sourcePort = ThreadLocalRandom.current().nextInt(FIRST_DYNAMIC_PORT, PORT_COUNT);
    sequence = ThreadLocalRandom.current().nextInt();
    round.forEach(probe -> send(probe, probe.isAck() ? TcpSegment.ACK : TcpSegment.SYN, sequence));
    halfOpen = round.stream().filter(PathProbe::reachesPod).toList();
  }

  private void send(PathProbe probe, int flags, int number) {
    wire.sendRaw(
        probe.link(),
        mac -> {
          var from = new Endpoint(mac, ProbeSource.of(probe.address().family()), sourcePort);
          var to = new Endpoint(probe.via(), probe.address(), probe.port().port());
          return probe.port().protocol().equals(Ports.UDP)
              ? IpFrames.emptyDatagram(from, to, probe.ttl())
              : new TcpSegment(from, to, number, 0, flags, probe.ttl()).encode();
        });
  }
}
