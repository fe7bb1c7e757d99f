package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.ConfigurationProblem.Severity;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;

/** Collects an object's first {@link #MAX_PROBLEMS} errors, and as many warnings. */
final class Problems {

  /** The number is limited because each problem may become an event. */
  static final int MAX_PROBLEMS = 20;

  private final ObjectRef object;
  private final List<ConfigurationProblem> found = new ArrayList<>();

  Problems(ObjectRef object) {
    this.object = object;
  }

  void add(String field, String message, String fix) {
    add(Severity.ERROR, field, message, fix);
  }

  void add(Severity severity, String field, String message, String fix) {
    add(severity, field, 0, message, fix);
  }

  /** Errors and warnings are counted separately, so that warnings never hide an error. */
  void add(Severity severity, String field, int line, String message, String fix) {
    ConfigurationProblem problem =
        new ConfigurationProblem(object, field, message, fix, severity).atLine(line);
    boolean isError = problem.isError();
    if (found.stream().filter(other -> other.isError() == isError).count() < MAX_PROBLEMS) {
      found.add(problem);
    }
  }

  /** Runs a reader, and turns its failure into an error of this object only. */
  void within(Runnable reading) {
    try {
      reading.run();
    } catch (RuntimeException | StackOverflowError e) {
      add("", "cannot be read: " + e, "write it in another way, and report this");
    }
  }

  List<ConfigurationProblem> found() {
    return List.copyOf(found);
  }
}
