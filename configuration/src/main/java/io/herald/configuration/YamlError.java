package io.herald.configuration;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.StreamReader;

/** A YAML syntax error. Line and column are counted from 1, and are 0 if unknown. */
public record YamlError(int line, int column, String problem) {

  /**
   * The Unicode spaces that come with text pasted from word processors and web pages. They look
   * like indentation, but YAML treats them as letters.
   */
  private static final String ODD_SPACES = "\u00A0\u2002\u2003\u2007\u2009\u200B\u202F\u3000";

  /**
   * Maps fragments of SnakeYAML's error messages to advice for the user. The first fragment that
   * matches is used.
   */
  private static final Map<String, String> ADVICE = new LinkedHashMap<>();

  static {
    ADVICE.put("(TAB)", "there is a tab before the text; indent with spaces");
    ADVICE.put("cannot start any token", "no value begins with this character; put it in quotes");
    ADVICE.put(
        "mapping values are not allowed",
        "there is no place for this colon; correct the indentation, or put the value in quotes");
    ADVICE.put("could not find expected ':'", "a colon is missing");
    ADVICE.put(
        "sequence entries are not allowed", "there is no place for this -; begin a line with it");
    ADVICE.put("expected <block end>", "does not line up with the lines above; align it");
    ADVICE.put("<document start>", "does not line up with the lines above; align it");
    ADVICE.put("expected ',' or ']'", "a comma or a closing ] is missing");
    ADVICE.put("expected ',' or '}'", "a comma or a closing } is missing");
    ADVICE.put("found unexpected", "a closing quote is missing");
    ADVICE.put("escape", "a \\ in double quotes starts an escape sequence; use single quotes");
    ADVICE.put("undefined alias", "a value that begins with * needs quotes");
    ADVICE.put("expected alphabetic", "a value that begins with * or & needs quotes");
    ADVICE.put("expected the node content", "a value is missing");
    ADVICE.put("aliases", "its aliases (*) expand too far; write the values out");
    ADVICE.put("Nesting Depth", "is nested too deeply");
    ADVICE.put("exceeds the limit", "is too long");
  }

  private static final Pattern ESCAPE = Pattern.compile("\\\\U([0-9A-Fa-f]{8})");

  /**
   * Converts an exception that SnakeYAML threw while parsing {@code text} to an error with a
   * position and advice. Any runtime exception is accepted, because for some input, such as {@code
   * "\UFFFFFFFF"}, SnakeYAML throws one of the JDK's exceptions.
   */
  public static YamlError of(RuntimeException thrown, String text) {
    if (thrown instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
      Mark mark = mark(marked);
      if (line(text, mark.getLine()).startsWith("```")) {
        return new YamlError(
            mark.getLine() + 1, 1, "``` marks code on a web page, and is not YAML; remove it");
      }
      return oddSpace(text, mark.getLine())
          .orElseGet(
              () ->
                  new YamlError(
                      mark.getLine() + 1, mark.getColumn() + 1, advice(marked.getProblem())));
    }
    Matcher escape = ESCAPE.matcher(text);
    while (escape.find()) {
      if (Long.parseLong(escape.group(1), 16) > Character.MAX_CODE_POINT) {
        String before = text.substring(0, escape.start());
        return new YamlError(
            1 + (int) before.chars().filter(letter -> letter == '\n').count(),
            before.length() - before.lastIndexOf('\n'),
            "the escape " + escape.group() + " names no character; write the character itself");
      }
    }
    int line = 1;
    int column = 1;
    for (PrimitiveIterator.OfInt points = text.codePoints().iterator(); points.hasNext(); ) {
      int point = points.nextInt();
      if (!StreamReader.isPrintable(point)) {
        return new YamlError(line, column, "the character U+%04X is not allowed".formatted(point));
      }
      column = point == '\n' ? 1 : column + 1;
      line += point == '\n' ? 1 : 0;
    }
    return new YamlError(0, 0, advice(thrown.getMessage()));
  }

  private static String line(String text, int number) {
    return text.lines().skip(number).findFirst().orElse("").strip();
  }

  /**
   * Returns the position to report for a syntax error. For an unclosed quote or a missing colon,
   * this is where the value or key begins, because the parser notices the mistake only further on.
   */
  private static Mark mark(MarkedYAMLException thrown) {
    String problem = String.valueOf(thrown.getProblem());
    // Recognize an unclosed quote or a missing colon by the message's text, because SnakeYAML has
    // no error codes.
    boolean isUnfinished =
        problem.contains("found unexpected") || problem.contains("could not find expected");
    return isUnfinished && thrown.getContextMark() != null
        ? thrown.getContextMark()
        : thrown.getProblemMark();
  }

  /**
   * Returns an error for a Unicode space, such as a no-break space, in the line where the YAML
   * parser stopped or in the line before. Returns empty if there is none.
   */
  private static Optional<YamlError> oddSpace(String text, int atLine) {
    List<String> lines = text.lines().limit(atLine + 1L).toList();
    for (int i = Math.max(0, atLine - 1); i < lines.size(); i++) {
      for (int column = 0; column < lines.get(i).length(); column++) {
        char letter = lines.get(i).charAt(column);
        if (ODD_SPACES.indexOf(letter) >= 0) {
          String problem = "there is a space U+%04X: replace it with a plain one";
          return Optional.of(new YamlError(i + 1, column + 1, problem.formatted((int) letter)));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Translates SnakeYAML's error message, which speaks of tokens, blocks and streams, into advice
   * such as "a colon is missing".
   */
  private static String advice(@Nullable String problem) {
    return ADVICE.entrySet().stream()
        .filter(meaning -> problem != null && problem.contains(meaning.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("look at the indentation, the quotes and the colons here");
  }
}
