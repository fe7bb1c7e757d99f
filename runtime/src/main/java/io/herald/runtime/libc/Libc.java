package io.herald.runtime.libc;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.Platform;

/**
 * JNA bindings for the socket functions of the C library. Herald needs them for what Java's own
 * sockets do not offer, such as netlink.
 */
public final class Libc {

  public static final int AF_NETLINK = 16;
  public static final int SOCK_RAW = 3;
  public static final int SOCK_CLOEXEC = 0x80000;

  static {
    Native.register(Libc.class, Platform.C_LIBRARY_NAME);
  }

  private Libc() {}

  public static native int socket(int domain, int type, int protocol) throws LastErrorException;

  public static native int setsockopt(int fd, int level, int name, int[] value, int length)
      throws LastErrorException;

  public static native int bind(int fd, byte[] address, int length) throws LastErrorException;

  public static native int listen(int fd, int backlog) throws LastErrorException;

  public static native int eventfd(int initial, int flags) throws LastErrorException;

  public static native int poll(byte[] fds, long count, int timeoutMillis)
      throws LastErrorException;

  public static native int recv(int fd, byte[] buffer, long length, int flags)
      throws LastErrorException;

  public static native int read(int fd, byte[] buffer, long length) throws LastErrorException;

  public static native int write(int fd, byte[] buffer, long length) throws LastErrorException;

  public static native int sendto(
      int fd, byte[] buffer, long length, int flags, byte[] address, int addressLength)
      throws LastErrorException;

  public static native int close(int fd);

  /** Makes a system call with three arguments, for which the C library has no function. */
  public static native long syscall(long number, long first, long second, long third)
      throws LastErrorException;
}
