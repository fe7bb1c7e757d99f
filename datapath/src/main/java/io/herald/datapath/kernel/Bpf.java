package io.herald.datapath.kernel;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * One call of bpf(2), with the native memory for its arguments. The numeric constants and the
 * offsets in {@code union bpf_attr} come from linux/bpf.h. Not thread-safe.
 */
final class Bpf implements AutoCloseable {
  static final int EPERM = 1;
  static final int ENOENT = 2;
  static final int EINVAL = 22;

  private static final int OBJ_PIN = 6;
  private static final int OBJ_GET = 7;
  private static final int SYSCALL = Platform.isARM() ? 280 : 321;
  private static final int ATTRIBUTE_BYTES = 80;

  /** Thrown if the kernel answers with an error. */
  static final class Refusal extends IOException {
    private static final long serialVersionUID = 1;
    final int errno;

    private Refusal(LastErrorException cause) {
      super("bpf: " + cause.getMessage(), cause);
      errno = cause.getErrorCode();
    }
  }

  private final Pointer memory;
  private int used = ATTRIBUTE_BYTES;

  /** Creates a call whose arguments may point to this many bytes in all. */
  Bpf(int bufferBytes) {
    memory = new Pointer(Native.malloc(ATTRIBUTE_BYTES + bufferBytes));
    memory.clear(ATTRIBUTE_BYTES + bufferBytes);
  }

  /** Gives a map or a link a file, which keeps it in the kernel after this process has ended. */
  static void pin(int fd, Path file) throws Refusal {
    withFile(OBJ_PIN, file, fd);
  }

  /** Returns a new file descriptor for a pinned map or link. */
  static int open(Path file) throws Refusal {
    return withFile(OBJ_GET, file, 0);
  }

  private static int withFile(int command, Path file, int fd) throws Refusal {
    byte[] name = text(file.toString());
    try (Bpf call = new Bpf(name.length)) {
      return call.buffer(0, name).number(8, fd).run(command);
    }
  }

  /** Returns a string as C stores it. */
  static byte[] text(String text) {
    return (text + '\0').getBytes(StandardCharsets.UTF_8);
  }

  /** Sets an argument of 32 bits. */
  Bpf number(int offset, int value) {
    memory.setInt(offset, value);
    return this;
  }

  /** Sets an argument that holds the name of a map or a program. */
  Bpf name(int offset, String name) {
    memory.setString(offset, name, StandardCharsets.US_ASCII.name());
    return this;
  }

  /** Sets an argument to the address of a copy of these bytes. */
  Bpf buffer(int offset, byte[] content) {
    memory.write(used, content, 0, content.length);
    memory.setLong(offset, Pointer.nativeValue(memory) + used);
    used += content.length;
    return this;
  }

  /** Returns an argument of 32 bits, as the kernel has left it. */
  int number(int offset) {
    return memory.getInt(offset);
  }

  /** Sets an argument to the buffer to which another one points. */
  Bpf sameBuffer(int offset, int other) {
    memory.setLong(offset, memory.getLong(other));
    return this;
  }

  /** Returns the buffer to which an argument points, as the kernel has left it. */
  Pointer result(int offset) {
    return memory.getPointer(offset);
  }

  int run(int command) throws Refusal {
    try {
      return (int) Libc.syscall(SYSCALL, command, Pointer.nativeValue(memory), ATTRIBUTE_BYTES);
    } catch (LastErrorException e) {
      throw new Refusal(e);
    }
  }

  @Override
  public void close() {
    Native.free(Pointer.nativeValue(memory));
  }
}
