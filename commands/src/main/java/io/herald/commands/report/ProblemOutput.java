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
    for (Problem problem : problems) {
      out.println(
          Terminal.line(
              "%-8s %s: %s [%s]"
                  .formatted(
                      problem.severity().name(),
                      problem.subject(),
                      problem.message(),
                      problem.code())));
      if (!problem.fix().isEmpty()) {
        out.println(Terminal.line("         Fix: " + problem.fix()));
      }
    }
    out.flush();
  }

  /**
   * Returns the fields of a problem for JSON and YAML. The field {@code level} is "error",
   * "degraded" or "warning". The field {@code severity} shows "degraded" as "warning", because
   * existing scripts expect only two values there.
   */
  public static Map<String, Object> row(Problem problem) {
    return Output.row(
        "code", problem.code(),
        "severity", problem.isError() ? "error" : "warning",
        "level", problem.severity().toString(),
        "about", problem.subject(),
        "reason", problem.message(),
        "fix", problem.fix(),
        "problem", problem.line());
  }
}
