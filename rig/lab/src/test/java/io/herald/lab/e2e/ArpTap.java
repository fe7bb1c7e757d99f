package io.herald.lab.e2e;

import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import io.herald.model.net.IpAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pcap4j.core.BpfProgram.BpfCompileMode;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.RawPacketListener;

/**
 * Records the ARP frames that the switch receives from a node, including those of the node's kernel
 * and those that the switch then drops. The times are the kernel's.
 */
final class ArpTap implements AutoCloseable {

  private record Sent(Instant at, ArpPacket arp) {}

  private final Node node;
  private final PcapHandle handle;
  private final Thread thread = new Thread(this::capture, "arp-tap");
  private final List<Sent> frames = new CopyOnWriteArrayList<>();

  ArpTap(Lab lab, Node node) {
    this.node = node;
    handle = lab.lan().namespace().call(() -> open(node.name()));
    thread.setDaemon(true);
    thread.start();
  }

  private static PcapHandle open(String port) throws PcapNativeException, NotOpenException {
    var handle =
        new PcapHandle.Builder(port)
            .snaplen(128)
            .immediateMode(true)
            .timeoutMillis(50)
            .direction(PcapHandle.PcapDirection.IN)
            .build();
    handle.setFilter("arp", BpfCompileMode.OPTIMIZE);
    return handle;
  }

  private void capture() {
    try {
      handle.loop(-1, (RawPacketListener) this::record);
    } catch (PcapNativeException | NotOpenException | InterruptedException e) {
      // The tap was closed, or the node's port has gone.
    }
  }

  private void record(byte[] bytes) {
    var frame = EthernetFrame.decode(bytes);
    if (frame != null && frame.payload() instanceof ArpPacket arp) {
      frames.add(new Sent(handle.getTimestamp().toInstant(), arp));
    }
  }

  /** Returns the largest number of frames within any one second. */
  long peak() {
    return frames.stream()
        .mapToLong(
            first ->
                frames.stream()
                    .map(Sent::at)
                    .filter(at -> !at.isBefore(first.at) && at.isBefore(first.at.plusSeconds(1)))
                    .count())
        .max()
        .orElse(0);
  }

  /** Returns when the node first told the LAN that it has {@code address} itself. */
  Optional<Instant> announced(String address) {
    return frames.stream()
        .filter(sent -> sent.arp.senderProtocol().equals(IpAddress.parse(address)))
        .filter(sent -> sent.arp.senderHardware().toString().equals(node.host().addresses().mac()))
        .map(Sent::at)
        .findFirst();
  }

  /** Lists the frames with their times, for the message of a failed test. */
  @Override
  public String toString() {
    var text = new StringBuilder("the ARP frames of " + node);
    for (var sent : frames) {
      text.append(
          "%n%6d ms %s %s > %s"
              .formatted(
                  Duration.between(frames.get(0).at, sent.at).toMillis(),
                  sent.arp.operation(),
                  sent.arp.senderProtocol(),
                  sent.arp.targetProtocol()));
    }
    return text.toString();
  }

  @Override
  public void close() throws NotOpenException {
    handle.breakLoop();
    try {
      thread.join(1000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    handle.close();
  }
}
