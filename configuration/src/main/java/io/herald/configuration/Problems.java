package io.herald.configuration;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.ConfigurationProblem.Severity;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the problems of one Kubernetes object while it is parsed: the first {@link
 * #MAX_PROBLEMS} errors, and as many warnings.
 */
final class Problems {

  /**
   * The most problems of one sort that are reported, such as the errors of one object. There is a
   * limit because each problem may become a Kubernetes event.
   */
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

  /**
   * Adds a problem, unless the object already has {@link #MAX_PROBLEMS} of them. Errors and
   * warnings are counted separately, so that warnings never hide an error.
   */
  void add(Severity severity, String field, int line, String message, String fix) {
    ConfigurationProblem problem =
        new ConfigurationProblem(object, field, message, fix, severity).atLine(line);
    boolean isError = problem.isError();
    if (found.stream().filter(other -> other.isError() == isError).count() < MAX_PROBLEMS) {
      found.add(problem);
    }
  }

  /**
   * Runs code that parses this object, and records an unexpected exception as an error of the
   * object. A bug in the parser therefore invalidates one object, not the whole configuration.
   */
  void runGuarded(Runnable parser) {
    try {
      parser.run();
    } catch (RuntimeException | StackOverflowError e) {
      add(
          "",
          "cannot be read: " + e,
          "write the object differently, and report this as a bug in Herald");
    }
  }

  List<ConfigurationProblem> found() {
    return List.copyOf(found);
  }
}
