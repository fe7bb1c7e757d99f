package io.herald.packets.capture;

import static io.herald.runtime.libc.Libc.SOCK_CLOEXEC;

import com.sun.jna.LastErrorException;
import io.herald.model.plan.ProbeTarget;
import io.herald.runtime.libc.Libc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the TCP source ports from which the forwarding check sends its SYNs. The ports are
 * reserved when the first one is needed. Thread-safe.
 *
 * <p>The SYNs are sent as raw frames, so this node's kernel has no connection for them. The kernel
 * would answer each SYN-ACK with a reset to the Service address, which causes ARP traffic and may
 * reach the wrong node. To prevent that, each port has a listening socket that requires a TTL of
 * 255 (RFC 5082), which makes the kernel drop the SYN-ACK silently. Unlike a firewall rule, such a
 * socket needs no privilege.
 */
public final class ProbePorts implements AutoCloseable {

  static final int FIRST = ProbeTarget.FIRST_SOURCE_PORT;

  static final int LAST = ProbeTarget.LAST_SOURCE_PORT;

  private static final Logger log = LoggerFactory.getLogger(ProbePorts.class);
  private static final int COUNT = 8;

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_STREAM = 1;
  private static final int IPPROTO_IP = 0;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IP_MINTTL = 21;
  private static final int IPV6_V6ONLY = 26;
  private static final int IPV6_MINHOPCOUNT = 73;
  private static final int EAFNOSUPPORT = 97;
  private static final int SOCKADDR_IN6_LENGTH = 28;
  private static final int MAX_TTL = 255;

  private record Reserved(int port, int fd) {}

  private final List<Reserved> reserved = new ArrayList<>();
  private int nextIndex;
  private boolean warned;
  private boolean closed;

  /**
   * Returns the source port for the next SYN, using the reserved ports in turn. The result is empty
   * if no port can be reserved.
   */
  public synchronized OptionalInt next() {
    if (reserved.isEmpty() && !closed) {
      reserve();
    }
    if (reserved.isEmpty()) {
      return OptionalInt.empty();
    }
    nextIndex = (nextIndex + 1) % reserved.size();
    return OptionalInt.of(reserved.get(nextIndex).port());
  }

  private void reserve() {
    String failure = "";
    for (int port = FIRST; port <= LAST && reserved.size() < COUNT; port++) {
      try {
        reserved.add(new Reserved(port, listen(port)));
      } catch (LastErrorException e) {
        failure = String.valueOf(e.getMessage());
      }
    }
    if (reserved.isEmpty() && !warned) {
      warned = true;
      log.atWarn()
          .addKeyValue("ports", FIRST + "-" + LAST)
          .addKeyValue("reason", failure)
          .log("no TCP source port is available, so this speaker cannot run forwarding checks");
    }
  }

  private static int listen(int port) {
    try {
      return listen(AF_INET6, port);
    } catch (LastErrorException e) {
      if (e.getErrorCode() != EAFNOSUPPORT) {
        throw e;
      }
      return listen(AF_INET, port);
    }
  }

  private static int listen(int family, int port) {
    int fd = Libc.socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    try {
      set(fd, IPPROTO_IP, IP_MINTTL, MAX_TTL);
      if (family == AF_INET6) {
        set(fd, IPPROTO_IPV6, IPV6_V6ONLY, 0);
        set(fd, IPPROTO_IPV6, IPV6_MINHOPCOUNT, MAX_TTL);
      }
      // Bind to the wildcard address. For both IPv4 and IPv6, its sockaddr structure consists of
      // the family, the port and zeros.
      ByteBuffer address = ByteBuffer.allocate(SOCKADDR_IN6_LENGTH);
      address.order(ByteOrder.nativeOrder()).putShort((short) family);
      address.order(ByteOrder.BIG_ENDIAN).putShort((short) port);
      Libc.bind(fd, address.array(), SOCKADDR_IN6_LENGTH);
      Libc.listen(fd, 0);
      return fd;
    } catch (LastErrorException e) {
      Libc.close(fd);
      throw e;
    }
  }

  private static void set(int fd, int level, int option, int value) {
    Libc.setsockopt(fd, level, option, new int[] {value}, Integer.BYTES);
  }

  @Override
  public synchronized void close() {
    closed = true;
    reserved.forEach(socket -> Libc.close(socket.fd()));
    reserved.clear();
  }
}
