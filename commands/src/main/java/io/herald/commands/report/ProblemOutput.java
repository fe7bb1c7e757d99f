package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.Terminal;
import io.herald.model.problem.Problem;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/** Formats problems in the same way for {@code status}, {@code doctor} and {@code explain}. */
public final class ProblemOutput {

  private ProblemOutput() {}

  /**
   * Prints each problem on one line, and its fix on the next. It uses no table, because columns of
   * whole sentences would be wider than any terminal.
   */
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
   * Returns the fields of a problem for JSON and YAML. The field {@code level} is "error",
   * "degraded" or "warning". The field {@code severity} shows "degraded" as "warning", because
   * existing scripts expect only two values there.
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
