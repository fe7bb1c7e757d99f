package io.herald.commands.bundle;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;

/**
 * Writes text files into a gzip-compressed tar archive in the ustar format (POSIX.1-1988). Herald
 * has its own writer because a tar library would enlarge the image that every node pulls.
 */
public final class TarGz implements AutoCloseable {
  private static final int BLOCK = 512;
  private static final int MAX_NAME_LENGTH = 100;

  private final OutputStream out;
  private final long seconds;

  /** Starts an archive in which all files have the modification time {@code time}. */
  public TarGz(OutputStream out, Instant time) throws IOException {
    this.out = new GZIPOutputStream(out);
    this.seconds = time.getEpochSecond();
  }

  /** Adds a file. Only the last 100 characters of its path are kept. */
  public void add(String name, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    out.write(header(name, content.length));
    out.write(content);
    out.write(new byte[(BLOCK - content.length % BLOCK) % BLOCK]);
  }

  private byte[] header(String name, int length) {
    byte[] header = new byte[BLOCK];
    String ascii = name.replaceAll("[^\\x21-\\x7e]", "_");
    put(header, 0, ascii.substring(Math.max(0, ascii.length() - MAX_NAME_LENGTH)));
    put(header, 100, "0000644");
    put(header, 108, "0000000");
    put(header, 116, "0000000");
    put(header, 124, String.format(Locale.ROOT, "%011o", length));
    put(header, 136, String.format(Locale.ROOT, "%011o", seconds));
    put(header, 148, "        ");
    put(header, 156, "0");
    put(header, 257, "ustar");
    put(header, 263, "00");
    int sum = 0;
    for (byte octet : header) {
      sum += octet & 0xff;
    }
    put(header, 148, String.format(Locale.ROOT, "%06o\0", sum));
    return header;
  }

  private static void put(byte[] header, int offset, String text) {
    byte[] octets = text.getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(octets, 0, header, offset, octets.length);
  }

  @Override
  public void close() throws IOException {
    out.write(new byte[2 * BLOCK]);
    out.close();
  }
}
