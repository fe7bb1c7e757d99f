package io.herald.announcer.arpndp;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.EthernetFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** An interface that records what is sent, unless it is broken. */
public final class RecordingPort implements FramePort {

  public static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:0a");
  static final IpAddress LINK_LOCAL = IpAddress.parse("fe80::a");
  public static final IpAddress OWN_IPV4 = IpAddress.parse("192.0.2.1");

  public final List<EthernetFrame> sent = new ArrayList<>();
  public final List<byte[]> raw = new ArrayList<>();
  private final ClientCache clients = new ClientCache(100);
  private Link link;
  Consumer<byte[]> onSend = frame -> {};
  boolean yielding;
  public boolean broken;

  public RecordingPort(String name) {
    this(name, MAC);
  }

  RecordingPort(String name, MacAddress mac) {
    link =
        new Link(
            name, 2, mac, true, true, List.of(new Cidr(OWN_IPV4, 24), new Cidr(LINK_LOCAL, 64)));
  }

  public void carrier(boolean carrier) {
    link = new Link(link.name(), 2, link.mac(), carrier, true, link.subnets());
  }

  @Override
  public Link link() {
    return link;
  }

  @Override
  public ClientCache clients() {
    return clients;
  }

  @Override
  public boolean send(byte[] frame) {
    if (broken) {
      return false;
    }
    onSend.accept(frame);
    raw.add(frame);
    sent.add(EthernetFrame.decode(frame));
    return true;
  }

  @Override
  public boolean yieldsTo(WireEntry answer) {
    return yielding;
  }
}
