package io.herald.configuration;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Decodes a text file as UTF-8, or as UTF-16 if it begins with that byte order mark. PowerShell's
 * {@code >} writes UTF-16. Code pages such as Latin-1 cannot be told apart, so they are rejected.
 */
public final class TextDecoder {

  /** Concatenated files have byte order marks at the start of later lines too. */
  private static final Pattern LEADING_BOMS = Pattern.compile("(?m)^\uFEFF+");

  private TextDecoder() {}

  public static String decode(byte[] bytes) throws NoTextException {
    UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes));
    StringWriter out = new StringWriter();
    try {
      reader.transferTo(out);
    } catch (IOException e) {
      // The exception has no position, but lenient decoding marks the place with U+FFFD.
      Charset charset = Charset.forName(reader.getEncoding());
      String text = withoutMarks(new String(bytes, charset));
      throw new NoTextException(
          text, text.indexOf('\uFFFD'), charset + " text: there is an invalid character");
    }
    String text = withoutMarks(out.toString());
    if (text.indexOf(0) >= 0) {
      throw new NoTextException(
          text, text.indexOf(0), "UTF-8, or UTF-16 with a byte order mark: there is a zero byte");
    }
    return text;
  }

  static String withoutMarks(String text) {
    return text.indexOf('\uFEFF') < 0 ? text : LEADING_BOMS.matcher(text).replaceAll("");
  }

  /** Thrown if a file's bytes are not text in one of the supported encodings. */
  public static final class NoTextException extends CharacterCodingException {

    private final int line;
    private final String problem;

    private NoTextException(String text, int position, String cause) {
      String[] lines = text.substring(0, Math.max(0, position)).split("\r\n|\r|\n", -1);
      line = lines.length;
      problem = "is not %s in column %d".formatted(cause, lines[line - 1].length() + 1);
    }

    /** Returns the line of the first invalid character, counted from 1. */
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
