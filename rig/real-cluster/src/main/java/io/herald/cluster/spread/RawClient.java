package io.herald.cluster.spread;

import io.herald.lab.network.Host;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.node.Node;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.TcpSegment;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapNativeException;

/** Sends TCP segments from the client's host to one node, without opening a socket. */
public final class RawClient implements AutoCloseable {
  private static final int HOP_LIMIT = 64;

  private final HostAddresses own;
  private final MacAddress node;
  private final PcapHandle handle;

  public RawClient(Host client, Node node) {
    own = client.addresses();
    this.node = MacAddress.parse(node.host().addresses().mac());
    handle = client.namespace().call(() -> new PcapHandle.Builder(Lan.INTERFACE).build());
  }

  /** Returns the frame of a SYN, or of the ACK that would follow it. */
  public byte[] frame(int clientPort, Target target, int port, int flags) {
    var source = IpAddress.parse(target.ipv6() ? own.ipv6() : own.ipv4());
    return new TcpSegment(
            new Endpoint(MacAddress.parse(own.mac()), source, clientPort),
            new Endpoint(node, IpAddress.parse(target.address()), port),
            flags == TcpSegment.SYN ? 1 : 2,
            1,
            flags,
            HOP_LIMIT)
        .encode();
  }

  public void send(byte[] frame) {
    try {
      handle.sendPacket(frame);
    } catch (PcapNativeException | NotOpenException e) {
      throw new LabException("cannot send a frame", e);
    }
  }

  @Override
  public void close() {
    handle.close();
  }
}
