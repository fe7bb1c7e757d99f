package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.Terminal;
import io.herald.model.problem.Problem;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/** Shows problems in the same way for {@code status} and {@code doctor}. */
public final class ProblemOutput {

  private ProblemOutput() {}

  /** A table of whole sentences would be wider than any terminal. */
  public static void print(PrintWriter out, List<Problem> problems) {
    for (Problem one : problems) {
      out.println(
          Terminal.line(
              "%-8s %s: %s [%s]"
                  .formatted(one.severity().name(), one.subject(), one.message(), one.code())));
      if (!one.fix().isEmpty()) {
        out.println(Terminal.line("         Fix: " + one.fix()));
      }
    }
    out.flush();
  }

  /**
   * Returns a problem for JSON and YAML. Scripts expect one of two values in {@code severity}, so
   * {@code level} has the severity that the text and the metric show.
   */
  public static Map<String, Object> row(Problem one) {
    return Output.row(
        "code", one.code(),
        "severity", one.isError() ? "error" : "warning",
        "level", one.severity().toString(),
        "about", one.subject(),
        "reason", one.message(),
        "fix", one.fix(),
        "problem", one.line());
  }
}
