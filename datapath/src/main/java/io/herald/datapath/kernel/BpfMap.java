package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An eBPF hash map that is pinned to a file, so that the next speaker finds its entries. Keys and
 * values are buffers that wrap a whole array.
 */
public final class BpfMap implements AutoCloseable {
  private static final int CREATE = 0;
  private static final int LOOKUP = 1;
  private static final int UPDATE = 2;
  private static final int DELETE = 3;
  private static final int LOOKUP_BATCH = 24;
  private static final int HASH = 1;
  private static final int LRU_HASH = 9;
  private static final int NO_PREALLOC = 1;
  private static final int KEY = 8;
  private static final int VALUE = 16;

  // The arguments of a batch. The kernel writes the position at which the next batch starts.
  private static final int BATCH_START = 0;
  private static final int BATCH_END = 8;
  private static final int BATCH_KEYS = 16;
  private static final int BATCH_VALUES = 24;
  private static final int BATCH_COUNT = 32;
  private static final int BATCH_MAP = 36;
  private static final int BATCH_SIZE = 256;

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
    return openPinned(folder, type);
  }

  /** Opens the map that is pinned in a folder, and fails if there is none. */
  public static BpfMap openPinned(Path folder, BpfMapType type) throws IOException {
    return new BpfMap(type, Bpf.open(folder.resolve(type.fileName())));
  }

  public int fd() {
    return fd;
  }

  public Optional<ByteBuffer> get(ByteBuffer key) throws IOException {
    try (Bpf call = new Bpf(key.capacity() + type.valueBytes())) {
      call.number(0, fd).buffer(KEY, key.array()).buffer(VALUE, new byte[type.valueBytes()]);
      return run(call, LOOKUP)
          ? Optional.of(wrap(call.result(VALUE).getByteArray(0, type.valueBytes())))
          : Optional.empty();
    }
  }

  public void put(ByteBuffer key, ByteBuffer value) throws IOException {
    try (Bpf call = new Bpf(key.capacity() + value.capacity())) {
      call.number(0, fd).buffer(KEY, key.array()).buffer(VALUE, value.array()).run(UPDATE);
    }
  }

  public void remove(ByteBuffer key) throws IOException {
    try (Bpf call = new Bpf(key.capacity())) {
      run(call.number(0, fd).buffer(KEY, key.array()), DELETE);
    }
  }

  /**
   * Returns the keys that match. They are read in batches, because a walk from key to key starts
   * again whenever the program has deleted the last one.
   */
  public Set<ByteBuffer> keys(Predicate<ByteBuffer> wanted) throws IOException {
    Set<ByteBuffer> keys = new HashSet<>();
    byte[] batch = new byte[BATCH_SIZE * type.keyBytes()];
    byte[] values = new byte[BATCH_SIZE * type.valueBytes()];
    try (Bpf call = new Bpf(Long.BYTES + batch.length + values.length)) {
      call.buffer(BATCH_END, new byte[Long.BYTES])
          .sameBuffer(BATCH_START, BATCH_END)
          .buffer(BATCH_KEYS, batch)
          .buffer(BATCH_VALUES, values)
          .number(BATCH_MAP, fd);
      for (boolean more = true; more; ) {
        more = run(call.number(BATCH_COUNT, BATCH_SIZE), LOOKUP_BATCH);
        int length = call.number(BATCH_COUNT) * type.keyBytes();
        call.result(BATCH_KEYS).read(0, batch, 0, length);
        for (int from = 0; from < length; from += type.keyBytes()) {
          ByteBuffer key = wrap(Arrays.copyOfRange(batch, from, from + type.keyBytes()));
          if (wanted.test(key)) {
            keys.add(key);
          }
        }
      }
    }
    return keys;
  }

  /** Runs a command, and returns false if the kernel finds no entry, or no further one. */
  private static boolean run(Bpf call, int command) throws IOException {
    try {
      call.run(command);
      return true;
    } catch (Bpf.Refusal e) {
      if (e.errno == Bpf.ENOENT) {
        return false;
      }
      throw e;
    }
  }

  private static ByteBuffer wrap(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void close() {
    Libc.close(fd);
  }
}
