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
 * One interface's membership in solicited-node groups. Joining a group opens the interface's
 * multicast filter and makes switches deliver the group here (MLD). The sockets receive nothing.
 *
 * <p>A socket can join only about 360 groups with the defaults of older kernels. Not thread-safe.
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
   * Joins a group unless it is joined already.
   *
   * @throws IOException when the kernel refuses
   */
  public void join(IpAddress group) throws IOException {
    if (!joined.containsKey(group)) {
      MulticastSocket socket = newest();
      socket.joinGroup(member(group), device());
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

  private static InetSocketAddress member(IpAddress group) {
    return new InetSocketAddress(group.toInetAddress(), 0);
  }

  /** The result is cached, because the JDK reads all of the node's interfaces to find one. */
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

  /** Leaves a group if the interface still exists. */
  public void leave(IpAddress group) {
    MulticastSocket socket = joined.remove(group);
    if (socket != null) {
      try {
        socket.leaveGroup(member(group), device());
      } catch (IOException e) {
        log.debug("group {} was left by itself: {}", group, e.getMessage());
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
