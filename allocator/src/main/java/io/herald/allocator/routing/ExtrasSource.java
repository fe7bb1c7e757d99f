package io.herald.allocator.routing;

import io.herald.model.api.ExtrasAnswer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RouterReport;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The raw FRR configuration from MetalLB's ConfigMap {@code bgpextras}. While the ConfigMap cannot
 * be read, the last lines are kept, since sessions may depend on them. Not thread-safe.
 */
final class ExtrasSource {

  private @Nullable ExtrasAnswer last;
  private String text = "";

  /** Takes over the lines of an earlier term, unless the ConfigMap was read already. */
  void inherit(Neighbors neighbors) {
    if (last == null || last.text().isEmpty()) {
      text = neighbors.extraConfiguration();
    }
  }

  /** Handles the API server's response, and returns whether it has changed. */
  boolean update(ExtrasAnswer answer) {
    boolean changed = !answer.equals(last);
    last = answer;
    text = answer.text().orElse(text);
    return changed;
  }

  /** Whether a read of the ConfigMap has completed, successfully or not. */
  boolean wasRead() {
    return last != null;
  }

  String text() {
    return text;
  }

  /** Returns the problems of the whole ConfigMap, and of lines that any router rejects. */
  List<ConfigurationProblem> problems(Collection<RouterReport> reports) {
    ExtrasAnswer answer = last;
    if (answer == null) {
      return List.of();
    }
    Optional<ConfigurationProblem> whole = answer.problem();
    Stream<ConfigurationProblem> lines =
        reports.stream()
            .flatMap(report -> report.refusedExtras().stream())
            .distinct()
            .sorted()
            .map(
                refusal ->
                    ConfigurationProblem.refused(
                        answer.object(), "data.extras", refusal, "correct the line or remove it"));
    return Stream.concat(whole.stream(), lines).toList();
  }
}
