package io.herald.datapath.kernel;

import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An entry in a network card's unicast filter, which makes the card receive the frames for an
 * additional MAC address. It is what {@code bridge fdb add MAC dev NAME self} creates. Unlike an
 * address that is added through a packet socket, the entry outlives the process.
 *
 * @param device the index of the interface
 */
public record UnicastFilter(int device, MacAddress mac) {
  private static final int NEW_NEIGHBOR = 28;
  private static final int DELETE_NEIGHBOR = 29;
  private static final byte AF_BRIDGE = 7;
  private static final short PERMANENT = 0x80;
  private static final byte SELF = 0x2;
  private static final int LINK_LAYER_ADDRESS = 2;
  private static final int LENGTH = 24;

  public void add() throws IOException {
    send(NEW_NEIGHBOR, Netlink.CREATE);
  }

  public void remove() throws IOException {
    send(DELETE_NEIGHBOR, 0);
  }

  private void send(int type, int flags) throws IOException {
    ByteBuffer body =
        Netlink.buffer(LENGTH)
            .put(AF_BRIDGE)
            .position(Integer.BYTES)
            .putInt(device)
            .putShort(PERMANENT)
            .put(SELF)
            .put((byte) 0);
    Netlink.putAttribute(
        body,
        LINK_LAYER_ADDRESS,
        ByteBuffer.allocate(Long.BYTES).putLong(mac.value()).position(Short.BYTES));
    try (Netlink kernel = new Netlink(Netlink.ROUTE)) {
      kernel.request(type, flags | Netlink.ACKNOWLEDGE, body, reply -> {});
    }
  }
}
