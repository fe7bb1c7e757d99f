package io.herald.packets.link;

import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The IPv6 solicited-node multicast groups that Herald has joined on one interface. Joining a group
 * makes the interface accept the group's frames, and makes the kernel send an MLD report so that
 * switches deliver them. The sockets of this class only hold the memberships; the frames are read
 * with libpcap.
 *
 * <p>The groups are divided among several sockets, because with the defaults of older kernels one
 * socket can join only about 360. Not thread-safe.
 */
public final class GroupMembership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(GroupMembership.class);
  private static final int GROUPS_PER_SOCKET = 200;

  private final int interfaceIndex;
  private final Map<IpAddress, MulticastSocket> joined = new HashMap<>();
  private final List<MulticastSocket> sockets = new ArrayList<>();
  private int inNewest;
  private @Nullable NetworkInterface device;

  public GroupMembership(int interfaceIndex) {
    this.interfaceIndex = interfaceIndex;
  }

  /**
   * Joins a multicast group on this interface, unless it is joined already.
   *
   * @throws IOException if the kernel refuses, or the interface has disappeared
   */
  public void join(IpAddress group) throws IOException {
    if (!joined.containsKey(group)) {
      MulticastSocket socket = newest();
      socket.joinGroup(socketAddress(group), device());
      joined.put(group, socket);
      inNewest++;
    }
  }

  private MulticastSocket newest() throws IOException {
    if (sockets.isEmpty() || inNewest >= GROUPS_PER_SOCKET) {
      sockets.add(new MulticastSocket(null));
      inNewest = 0;
    }
    return sockets.get(sockets.size() - 1);
  }

  private static InetSocketAddress socketAddress(IpAddress group) {
    return new InetSocketAddress(group.toInetAddress(), 0);
  }

  /**
   * Returns the JDK's object for this interface. The result is cached, because the JDK reads all of
   * the node's interfaces to find one.
   */
  private NetworkInterface device() throws IOException {
    NetworkInterface known = device;
    if (known == null) {
      known = NetworkInterface.getByIndex(interfaceIndex);
      if (known == null) {
        throw new IOException("the interface disappeared");
      }
      device = known;
    }
    return known;
  }

  /** Leaves a multicast group. A failure is ignored, because the interface may no longer exist. */
  public void leave(IpAddress group) {
    MulticastSocket socket = joined.remove(group);
    if (socket != null) {
      try {
        socket.leaveGroup(socketAddress(group), device());
      } catch (IOException e) {
        log.debug(
            "cannot leave multicast group {}; the interface may be gone: {}",
            group,
            e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    sockets.forEach(MulticastSocket::close);
    sockets.clear();
    joined.clear();
  }
}
