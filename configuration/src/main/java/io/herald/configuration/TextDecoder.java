package io.herald.configuration;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Decodes the bytes of a text file as UTF-8, UTF-16 or UTF-32. The encoding is detected from the
 * byte order mark, or from the zero bytes of the first character (YAML 1.2, section 5.2). UTF-16
 * matters because PowerShell's {@code >} writes it. Legacy code pages such as Latin-1 cannot be
 * told apart, so they are rejected.
 */
public final class TextDecoder {

  private static final char BOM = '\uFEFF';

  /**
   * Matches byte order marks at the start of any line, where they end up when files are
   * concatenated.
   */
  private static final Pattern LEADING_BOMS = Pattern.compile("(?m)^" + BOM + "+");

  private TextDecoder() {}

  public static String decode(byte[] bytes) throws NoTextException {
    Charset charset = charset(bytes);
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate((int) (bytes.length * decoder.maxCharsPerByte()) + 1);
    CoderResult result = decoder.decode(in, out, true);
    out.flip();
    if (result.isError()) {
      throw new NoTextException(out, charset, bytes[in.position()]);
    }
    return withoutMarks(out.toString());
  }

  static String withoutMarks(String text) {
    return text.indexOf(BOM) < 0 ? text : LEADING_BOMS.matcher(text).replaceAll("");
  }

  private static Charset charset(byte[] bytes) {
    int first = at(bytes, 0) << 8 | at(bytes, 1);
    int second = at(bytes, 2) << 8 | at(bytes, 3);
    if (bytes.length >= 4 && (first == 0 && second != 0)) {
      return Charset.forName("UTF-32BE");
    }
    if (bytes.length >= 4 && second == 0 && (first == 0xFFFE || (first & 0xFF) == 0)) {
      return Charset.forName("UTF-32LE");
    }
    if (first == 0xFEFF || (bytes.length >= 2 && first >>> 8 == 0)) {
      return StandardCharsets.UTF_16BE;
    }
    if (first == 0xFFFE || (bytes.length >= 2 && (first & 0xFF) == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? bytes[index] & 0xFF : 0xFF;
  }

  /** Thrown if a file's bytes are not valid in the Unicode encoding that was detected. */
  public static final class NoTextException extends CharacterCodingException {

    private final int line;
    private final String problem;

    private NoTextException(CharSequence before, Charset charset, byte wrong) {
      String read = before.toString();
      int start = Math.max(read.lastIndexOf('\n'), read.lastIndexOf('\r')) + 1;
      line = (int) read.lines().count() + (start == read.length() ? 1 : 0);
      problem =
          "is not %s text: there is a byte 0x%02X in column %d"
              .formatted(charset.name(), wrong & 0xFF, read.length() - start + 1);
    }

    /** Returns the line of the first invalid byte, counted from 1. */
    public int line() {
      return line;
    }

    public String problem() {
      return problem;
    }

    @Override
    public String getMessage() {
      return "line " + line + ": " + problem;
    }
  }
}
