package io.herald.commands;

import io.herald.actors.problem.Problem;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/** Shows problems in the same way for {@code status} and {@code doctor}. */
final class ProblemOutput {

  private ProblemOutput() {}

  /** A table of whole sentences would be wider than any terminal. */
  static void print(PrintWriter out, List<Problem> problems) {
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

  /** Scripts expect these names, and one of two severities. */
  static Map<String, Object> row(Problem one) {
    return Output.row(
        "code",
        one.code(),
        "severity",
        one.isError() ? "error" : "warning",
        "about",
        one.subject(),
        "reason",
        one.message(),
        "fix",
        one.fix(),
        "problem",
        one.line());
  }
}
