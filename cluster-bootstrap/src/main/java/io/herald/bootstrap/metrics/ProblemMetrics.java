package io.herald.bootstrap.metrics;

import io.herald.actors.problem.Problem;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Counts the problems of each kind. */
public final class ProblemMetrics {

  private ProblemMetrics() {}

  public static void register(Registrar registrar, Supplier<List<Problem>> problems) {
    registrar.series(
        Catalogue.LISTED_PROBLEMS,
        series ->
            problems.get().stream()
                .collect(
                    Collectors.groupingBy(
                        one -> List.of(one.code(), one.severity().toString()),
                        Collectors.counting()))
                .forEach(
                    (labels, count) ->
                        series.add(count.doubleValue(), labels.toArray(String[]::new))));
  }
}
