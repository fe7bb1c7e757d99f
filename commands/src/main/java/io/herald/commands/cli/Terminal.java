package io.herald.commands.cli;

import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** Makes text safe to print on a terminal. */
public final class Terminal {

  private Terminal() {}

  /** Writes UTF-8, as kubectl does, even under {@code LANG=C}. */
  public static PrintWriter writer(OutputStream out) {
    return new PrintWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), true);
  }

  /**
   * Escapes control characters, so that text from tenants cannot move the operator's cursor, change
   * the window title or fake a separate line.
   */
  public static String line(String text) {
    return visible(text, false);
  }

  /** Works like {@link #line}, but keeps newlines and tabs. */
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
