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
 * Holds the extra FRR configuration, which users write into MetalLB's ConfigMap {@code bgpextras}.
 * While the ConfigMap cannot be read, the last known lines are kept, since BGP sessions may depend
 * on them. Not thread-safe.
 */
final class ExtrasSource {

  private @Nullable ExtrasAnswer last;
  private String text = "";

  /**
   * Adopts the extra FRR configuration that the previous allocator sent to the speakers, unless
   * this allocator has just read the ConfigMap successfully.
   */
  void inherit(Neighbors neighbors) {
    if (last == null || last.text().isEmpty()) {
      text = neighbors.extraConfiguration();
    }
  }

  /**
   * Stores the result of reading the ConfigMap {@code bgpextras}, and returns whether it differs
   * from the previous result.
   */
  boolean update(ExtrasAnswer answer) {
    boolean changed = !answer.equals(last);
    last = answer;
    text = answer.text().orElse(text);
    return changed;
  }

  /**
   * Returns whether an attempt to read the ConfigMap {@code bgpextras} has completed, successfully
   * or not.
   */
  boolean wasRead() {
    return last != null;
  }

  String text() {
    return text;
  }

  /**
   * Returns the problems to report on the ConfigMap {@code bgpextras}: one that concerns the whole
   * ConfigMap, such as a failure to read it, and one for each line that the FRR of any node has
   * rejected.
   */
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
