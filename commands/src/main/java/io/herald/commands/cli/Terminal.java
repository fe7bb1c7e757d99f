package io.herald.commands.cli;

import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** Makes text safe to print on a terminal. */
public final class Terminal {

  private Terminal() {}

  /** Returns a writer that uses UTF-8 whatever the locale, even {@code LANG=C}, as kubectl does. */
  public static PrintWriter writer(OutputStream out) {
    return new PrintWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), true);
  }

  /**
   * Returns the text with control characters escaped. Much of the output comes from objects that
   * other users of the cluster wrote, and must not be able to move the cursor, change the window
   * title or fake a separate line.
   */
  public static String line(String text) {
    return visible(text, false);
  }

  /** Escapes control characters as {@link #line} does, but keeps newlines and tabs. */
  public static String lines(String text) {
    return visible(text, true);
  }

  private static String visible(String text, boolean keepsLayout) {
    StringBuilder visible = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            point -> {
              if (isVisible(point) || (keepsLayout && (point == '\n' || point == '\t'))) {
                visible.appendCodePoint(point);
              } else if (point == '\n') {
                visible.append("\\n");
              } else {
                visible.append("\\u%04x".formatted(point));
              }
            });
    return visible.toString();
  }

  private static boolean isVisible(int point) {
    return switch (Character.getType(point)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
