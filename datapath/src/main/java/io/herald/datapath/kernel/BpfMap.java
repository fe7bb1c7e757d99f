package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * An eBPF hash map that is pinned to a file, so that the next speaker finds its entries. Keys and
 * values are buffers that wrap a whole array.
 */
public final class BpfMap implements AutoCloseable {
  private static final int CREATE = 0;
  private static final int LOOKUP = 1;
  private static final int UPDATE = 2;
  private static final int DELETE = 3;
  private static final int NEXT_KEY = 4;
  private static final int HASH = 1;
  private static final int LRU_HASH = 9;
  private static final int NO_PREALLOC = 1;
  private static final int KEY = 8;
  private static final int VALUE = 16;

  private final BpfMapType type;
  private final int fd;

  private BpfMap(BpfMapType type, int fd) {
    this.type = type;
    this.fd = fd;
  }

  /** Opens the map that is pinned in a folder of a BPF file system, or creates it there. */
  public static BpfMap open(Path folder, BpfMapType type) throws IOException {
    Path file = folder.resolve(type.fileName());
    if (!Files.exists(file)) {
      try (Bpf call = new Bpf(0);
          BpfMap created =
              new BpfMap(
                  type,
                  call.number(0, type.evicts() ? LRU_HASH : HASH)
                      .number(4, type.keyBytes())
                      .number(8, type.valueBytes())
                      .number(12, type.capacity())
                      .number(16, type.evicts() ? 0 : NO_PREALLOC)
                      .name(28, "herald_" + type.name())
                      .run(CREATE))) {
        Bpf.pin(created.fd, file);
      }
    }
    return new BpfMap(type, Bpf.open(file));
  }

  public int fd() {
    return fd;
  }

  public Optional<ByteBuffer> get(ByteBuffer key) throws IOException {
    return ask(LOOKUP, key.array(), type.valueBytes());
  }

  public void put(ByteBuffer key, ByteBuffer value) throws IOException {
    try (Bpf call = new Bpf(key.capacity() + value.capacity())) {
      call.number(0, fd).buffer(KEY, key.array()).buffer(VALUE, value.array()).run(UPDATE);
    }
  }

  public void remove(ByteBuffer key) throws IOException {
    ask(DELETE, key.array(), 0);
  }

  /** Returns all keys. The map must have no key that consists of zeros. */
  public Set<ByteBuffer> keys() throws IOException {
    Set<ByteBuffer> keys = new HashSet<>();
    // The kernel answers a key that the map lacks with the first key.
    Optional<ByteBuffer> key = ask(NEXT_KEY, new byte[type.keyBytes()], type.keyBytes());
    while (key.isPresent()) {
      keys.add(key.get());
      key = ask(NEXT_KEY, key.get().array(), type.keyBytes());
    }
    return keys;
  }

  /** Runs a command on a key. The result is empty if the kernel finds no entry. */
  private Optional<ByteBuffer> ask(int command, byte[] key, int answerBytes) throws IOException {
    try (Bpf call = new Bpf(key.length + answerBytes)) {
      call.number(0, fd).buffer(KEY, key);
      if (answerBytes == 0) {
        call.run(command);
        return Optional.empty();
      }
      call.buffer(VALUE, new byte[answerBytes]).run(command);
      byte[] answer = call.result(VALUE).getByteArray(0, answerBytes);
      return Optional.of(ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN));
    } catch (Bpf.Refusal e) {
      if (e.errno == Bpf.ENOENT) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    Libc.close(fd);
  }
}
