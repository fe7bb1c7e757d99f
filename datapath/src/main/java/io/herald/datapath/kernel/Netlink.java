package io.herald.datapath.kernel;

import static io.herald.runtime.libc.Libc.AF_NETLINK;
import static io.herald.runtime.libc.Libc.SOCK_CLOEXEC;
import static io.herald.runtime.libc.Libc.SOCK_RAW;

import com.sun.jna.LastErrorException;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A netlink socket that sends requests to the kernel; see netlink(7). It belongs to the network
 * namespace of the thread that creates it.
 */
final class Netlink implements AutoCloseable {
  static final int ROUTE = 0;
  static final int NETFILTER = 12;
  static final int ACKNOWLEDGE = 0x4;
  static final int DUMP = 0x300;
  static final int CREATE = 0x400;
  static final int NESTED = 0x8000;

  private static final int MSG_DONTWAIT = 0x40;
  private static final int REQUEST = 0x1;
  private static final int ERROR = 2;
  private static final int DONE = 3;
  private static final int HEADER = 16;
  private static final int ATTRIBUTE_HEADER = 4;
  private static final int ENOENT = 2;
  private static final int BATCH_BEGIN = 16;
  private static final int BATCH_END = 17;

  /** The number of nftables among the subsystems of netfilter. */
  private static final int NFTABLES = 10;

  /** A netlink message, whose payload is the part of {@code body} before its position. */
  record Request(int type, int flags, ByteBuffer body) {}

  private final int fd;
  private final byte[] received = new byte[32 << 10];

  Netlink(int protocol) throws IOException {
    try {
      fd = Libc.socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
    } catch (LastErrorException e) {
      throw new IOException("netlink: " + e.getMessage(), e);
    }
  }

  /**
   * Sends a netlink request, and passes the payload of each reply to the consumer. The request's
   * payload is the part of {@code body} before its position. The error ENOENT is treated as
   * success.
   */
  void request(int type, int flags, ByteBuffer body, Consumer<ByteBuffer> replies)
      throws IOException {
    ByteBuffer message = buffer(HEADER + body.position());
    put(message, new Request(type, flags, body));
    try {
      Libc.write(fd, message.array(), message.capacity());
      boolean more = true;
      while (more) {
        // Receive without blocking. The kernel queues the next replies during the preceding write
        // or recv call, so they are already there.
        more = read(Libc.recv(fd, received, received.length, MSG_DONTWAIT), replies);
      }
    } catch (LastErrorException e) {
      throw new IOException("netlink: " + e.getMessage(), e);
    }
  }

  /**
   * Sends requests to nftables as one transaction, which the kernel applies completely or not at
   * all.
   *
   * @throws IOException if the kernel refuses the transaction, even with the error ENOENT
   */
  void transact(List<Request> requests) throws IOException {
    List<Request> all = new ArrayList<>(List.of(batchMarker(BATCH_BEGIN)));
    requests.forEach(
        each -> all.add(new Request(each.type(), each.flags() | ACKNOWLEDGE, each.body())));
    all.add(batchMarker(BATCH_END));
    ByteBuffer batch = buffer(all.stream().mapToInt(each -> HEADER + each.body().position()).sum());
    all.forEach(each -> put(batch, each));
    try {
      Libc.write(fd, batch.array(), batch.capacity());
      // Each acknowledgment is a datagram of its own. If the commit fails, that error comes first.
      for (int i = 0; i < requests.size(); i++) {
        Libc.recv(fd, received, received.length, MSG_DONTWAIT);
        int errno = -ByteBuffer.wrap(received).order(ByteOrder.nativeOrder()).getInt(HEADER);
        if (errno != 0) {
          throw refusal(errno);
        }
      }
    } catch (LastErrorException e) {
      throw new IOException("netlink: " + e.getMessage(), e);
    }
  }

  private static Request batchMarker(int type) {
    return new Request(type, 0, ByteBuffer.allocate(Integer.BYTES).putInt(NFTABLES));
  }

  private static void put(ByteBuffer out, Request request) {
    out.putInt(HEADER + request.body().position())
        .putShort((short) request.type())
        .putShort((short) (request.flags() | REQUEST))
        .putLong(0)
        .put(request.body().flip());
  }

  private static IOException refusal(int errno) {
    return new IOException("netlink: the kernel answered with errno " + errno);
  }

  private boolean read(int length, Consumer<ByteBuffer> replies) throws IOException {
    ByteBuffer all = ByteBuffer.wrap(received).order(ByteOrder.nativeOrder());
    for (int at = 0; at < length; at += align(all.getInt(at))) {
      int type = all.getShort(at + Integer.BYTES);
      if (type == ERROR || type == DONE) {
        int errno = -all.getInt(at + HEADER);
        if (errno > 0 && errno != ENOENT) {
          throw refusal(errno);
        }
        return false;
      }
      replies.accept(all.slice(at + HEADER, all.getInt(at) - HEADER));
    }
    return true;
  }

  static ByteBuffer buffer(int capacity) {
    return ByteBuffer.allocate(capacity).order(ByteOrder.nativeOrder());
  }

  static void putAttribute(ByteBuffer out, int type, ByteBuffer value) {
    out.putShort((short) (ATTRIBUTE_HEADER + value.remaining()))
        .putShort((short) type)
        .put(value.duplicate());
    out.position(align(out.position()));
  }

  /**
   * Returns the value of a nested netlink attribute, or an empty buffer if there is none. The
   * buffer uses network byte order.
   *
   * @param path the attribute types, from the outermost to the innermost
   */
  static ByteBuffer attribute(ByteBuffer attributes, int... path) {
    ByteBuffer value = attributes;
    for (int type : path) {
      value = child(value.slice().order(ByteOrder.nativeOrder()), type);
    }
    return value;
  }

  /** Returns the values of all netlink attributes that are directly nested in a list attribute. */
  static List<ByteBuffer> items(ByteBuffer list) {
    ByteBuffer in = list.slice().order(ByteOrder.nativeOrder());
    List<ByteBuffer> items = new ArrayList<>();
    for (int at = 0; at < in.limit(); at += align(in.getChar(at))) {
      items.add(in.slice(at + ATTRIBUTE_HEADER, in.getChar(at) - ATTRIBUTE_HEADER));
    }
    return items;
  }

  private static ByteBuffer child(ByteBuffer in, int type) {
    for (int at = 0; at < in.limit(); at += align(in.getChar(at))) {
      if ((in.getChar(at + Short.BYTES) & ~NESTED) == type) {
        return in.slice(at + ATTRIBUTE_HEADER, in.getChar(at) - ATTRIBUTE_HEADER);
      }
    }
    return buffer(0);
  }

  private static int align(int length) {
    return (length + 3) & ~3;
  }

  @Override
  public void close() {
    Libc.close(fd);
  }
}
