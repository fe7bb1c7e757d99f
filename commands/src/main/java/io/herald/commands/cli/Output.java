package io.herald.commands.cli;

import io.herald.commands.documents.TreeWriter;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/**
 * The option {@code -o}, with methods that print a command's result in the format that it selects:
 * a table, JSON or YAML.
 */
public final class Output {

  private static final int GAP = 3;

  private enum Format {
    TABLE,
    JSON,
    YAML;

    /** Returns the format's name in lower case, as users type it after {@code -o}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table, json or yaml (default: ${DEFAULT-VALUE}).")
  private Format format = Format.TABLE;

  public boolean isTable() {
    return format == Format.TABLE;
  }

  /**
   * Prints the rows as a table, or, for JSON and YAML, as an object that has them in the field
   * {@code name}.
   */
  public void print(PrintWriter out, String name, List<Map<String, Object>> rows) {
    if (isTable()) {
      table(out, rows);
    } else {
      print(out, Map.of(name, rows));
    }
  }

  /** Prints one document of JSON or YAML. */
  public void print(PrintWriter out, Map<String, Object> tree) {
    out.print(format == Format.JSON ? TreeWriter.json(tree) : TreeWriter.yaml(tree));
    out.flush();
  }

  /** Prints an empty line and a table, if there are rows. */
  public static void section(PrintWriter out, List<Map<String, Object>> rows) {
    if (!rows.isEmpty()) {
      out.println();
      table(out, rows);
    }
  }

  /**
   * Prints rows as a table. The keys of the first row become the headings, so that {@code
   * movedFrom} is shown as MOVED FROM.
   */
  public static void table(PrintWriter out, List<Map<String, Object>> rows) {
    if (rows.isEmpty()) {
      return;
    }
    List<String> keys = List.copyOf(rows.get(0).keySet());
    List<List<String>> lines = new ArrayList<>();
    lines.add(keys.stream().map(Output::heading).toList());
    rows.forEach(row -> lines.add(keys.stream().map(key -> cell(row.get(key))).toList()));
    int[] widths = new int[keys.size()];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], length(line.get(i)));
      }
    }
    lines.forEach(line -> out.println(padded(line, widths)));
    out.flush();
  }

  private static String padded(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      String cell = cells.get(i);
      line.append(cell).append(" ".repeat(widths[i] - length(cell) + GAP));
    }
    return line.toString().stripTrailing();
  }

  private static int length(String cell) {
    return cell.codePointCount(0, cell.length());
  }

  private static String heading(String key) {
    return key.replaceAll("([A-Z])", " $1").toUpperCase(Locale.ROOT);
  }

  private static String cell(Object value) {
    String text =
        value instanceof List<?> list
            ? String.join(",", list.stream().map(String::valueOf).toList())
            : value.toString();
    return text.isEmpty() ? "-" : Terminal.line(text);
  }

  /**
   * Returns a map from alternating keys and values. It keeps their order, which becomes the order
   * of a table's columns or of the JSON fields.
   */
  public static Map<String, Object> row(Object... pairs) {
    Map<String, Object> row = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      row.put(pairs[i].toString(), pairs[i + 1]);
    }
    return row;
  }
}
