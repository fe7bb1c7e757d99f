package io.herald.allocator.report;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.config.ConfigurationProblem;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each configuration problem and publishes it as an event. A problem is reported once, and
 * again only if it goes away and comes back. Not thread-safe.
 */
public final class ProblemReports {

  private static final Logger log = LoggerFactory.getLogger(ProblemReports.class);

  private final Consumer<Event> publish;
  private final String node;
  private Set<ConfigurationProblem> reported = Set.of();

  public ProblemReports(Consumer<Event> publish, String node) {
    this.publish = publish;
    this.node = node;
  }

  /**
   * Reports the configuration problems that were not in the list of the last call.
   *
   * @param configured whether a valid configuration is in force
   */
  public void report(List<ConfigurationProblem> problems, boolean configured) {
    for (ConfigurationProblem problem : problems) {
      if (!reported.contains(problem)) {
        report(problem, problem + consequence(problem, configured));
      }
    }
    reported = new HashSet<>(problems);
  }

  private static String consequence(ConfigurationProblem problem, boolean configured) {
    return switch (problem.severity()) {
      case ERROR ->
          configured
              ? "; the last valid configuration stays in force"
              : "; nothing is allocated until there is a valid configuration";
      case REFUSED -> "; the rest of the configuration is in force";
      case WARNING, IGNORED -> "";
    };
  }

  private void report(ConfigurationProblem problem, String message) {
    EventReason reason =
        switch (problem.severity()) {
          case ERROR, REFUSED -> EventReason.INVALID_CONFIGURATION;
          case WARNING -> EventReason.CONFIGURATION_WARNING;
          case IGNORED -> EventReason.CONFIGURATION_IGNORED;
        };
    log.warn("{}: {}", reason.label(), message);
    publish.accept(
        new Event(problem.object(), Event.Type.WARNING, reason, message, Event.ALLOCATOR, node));
  }
}
