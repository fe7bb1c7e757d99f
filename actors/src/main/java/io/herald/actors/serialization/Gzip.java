package io.herald.actors.serialization;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses replicated values with gzip. They shrink a lot, because the addresses of one pool have
 * most of their bytes in common.
 */
final class Gzip {
  /**
   * The maximum size of a value after decompression, which keeps a small malicious message from
   * filling the memory. A whole plan for 10,000 Services needs a tenth of it.
   */
  private static final int MAX_BYTES = 32 << 20;

  private Gzip() {}

  static byte[] pack(byte[] bytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length / 4 + 64);
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(bytes);
    } catch (IOException e) {
      throw new AssertionError("writing to memory never fails", e);
    }
    return out.toByteArray();
  }

  static byte[] unpack(byte[] bytes) throws IOException {
    try (GZIPInputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      byte[] unpacked = gzip.readNBytes(MAX_BYTES + 1);
      if (unpacked.length > MAX_BYTES) {
        throw new IOException("more than " + MAX_BYTES + " bytes, once unpacked");
      }
      return unpacked;
    }
  }
}
