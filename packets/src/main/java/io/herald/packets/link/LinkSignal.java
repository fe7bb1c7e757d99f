package io.herald.packets.link;

import static io.herald.runtime.libc.Libc.AF_NETLINK;
import static io.herald.runtime.libc.Libc.SOCK_CLOEXEC;
import static io.herald.runtime.libc.Libc.SOCK_RAW;

import com.sun.jna.LastErrorException;
import io.herald.runtime.libc.Libc;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Lets a thread wait until the kernel reports through rtnetlink(7) that an interface, an address or
 * a route has changed, or until {@link #wake} is called. The content of the netlink message is
 * discarded: the state may have changed again since, so the caller has to read the current state
 * anyway.
 */
final class LinkSignal implements AutoCloseable {

  private static final int SOCK_NONBLOCK = 0x800;
  private static final int NETLINK_ROUTE = 0;
  private static final int RTMGRP_LINK = 0x1;
  private static final int RTMGRP_IPV4_IFADDR = 0x10;
  private static final int RTMGRP_IPV4_ROUTE = 0x40;
  private static final int RTMGRP_IPV4_RULE = 0x80;
  private static final int RTMGRP_IPV6_IFADDR = 0x100;
  private static final int RTMGRP_IPV6_ROUTE = 0x400;
  private static final int RTMGRP_IPV6_RULE = 0x40000;
  private static final int GROUPS =
      RTMGRP_LINK
          | RTMGRP_IPV4_IFADDR
          | RTMGRP_IPV4_ROUTE
          | RTMGRP_IPV4_RULE
          | RTMGRP_IPV6_IFADDR
          | RTMGRP_IPV6_ROUTE
          | RTMGRP_IPV6_RULE;
  private static final int SOCKADDR_NL_LENGTH = 12;
  private static final short POLLIN = 1;
  private static final int POLLFD_LENGTH = 8;
  private static final byte[] ONE =
      ByteBuffer.allocate(8).order(ByteOrder.nativeOrder()).putLong(1).array();

  private final int netlink;
  private final int event;
  private final byte[] buffer = new byte[8192];
  private boolean closed;

  LinkSignal() {
    event = Libc.eventfd(0, SOCK_NONBLOCK | SOCK_CLOEXEC);
    netlink = openNetlink();
  }

  /**
   * Opens an rtnetlink socket that receives the changes of interfaces, addresses, routes and
   * routing rules. Returns its file descriptor, or -1 on failure, a value that poll(2) ignores.
   */
  private static int openNetlink() {
    int fd = -1;
    try {
      fd = Libc.socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
      byte[] address = new byte[SOCKADDR_NL_LENGTH];
      ByteBuffer.wrap(address)
          .order(ByteOrder.nativeOrder())
          .putShort((short) AF_NETLINK)
          .putInt(8, GROUPS);
      Libc.bind(fd, address, address.length);
      return fd;
    } catch (LastErrorException e) {
      // Closing -1 has no effect, so this also covers a socket that could not be created.
      Libc.close(fd);
      return -1;
    }
  }

  /**
   * Returns whether the rtnetlink socket is open. If it is not, the caller has to poll for
   * interface changes.
   */
  boolean isSubscribed() {
    return netlink >= 0;
  }

  /**
   * Waits until the kernel reports an interface change, {@link #wake} is called, or the timeout
   * passes. Only one thread may call this method.
   *
   * @return whether the kernel has reported a change
   */
  boolean await(Duration timeout) {
    byte[] fds = new byte[2 * POLLFD_LENGTH];
    ByteBuffer view = ByteBuffer.wrap(fds).order(ByteOrder.nativeOrder());
    view.putInt(0, event).putShort(4, POLLIN);
    view.putInt(POLLFD_LENGTH, netlink).putShort(POLLFD_LENGTH + 4, POLLIN);
    try {
      Libc.poll(fds, 2, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE));
    } catch (LastErrorException e) {
      return false; // A signal has interrupted poll(2) with EINTR.
    }
    if (view.getShort(6) != 0) {
      drain(event);
    }
    boolean changed = view.getShort(POLLFD_LENGTH + 6) != 0;
    if (changed) {
      drain(netlink);
    }
    return changed;
  }

  private void drain(int fd) {
    try {
      int length;
      do {
        length = Libc.read(fd, buffer, buffer.length);
      } while (fd == netlink && length > 0);
    } catch (LastErrorException e) {
      // Stop reading. EAGAIN means that nothing is left. ENOBUFS means that netlink events were
      // lost, which is harmless because any event makes the caller read the whole state.
    }
  }

  /**
   * Makes the current call of {@link #await} return, or the next one if no thread is waiting.
   * Thread-safe.
   */
  synchronized void wake() {
    if (!closed) {
      try {
        Libc.write(event, ONE, ONE.length);
      } catch (LastErrorException e) {
        // Ignore the error EAGAIN. It means that the eventfd's counter is full, so the waiting
        // thread wakes up anyway.
      }
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      Libc.close(event);
      if (netlink >= 0) {
        Libc.close(netlink);
      }
    }
  }
}
