package io.herald.commands.move;

import io.herald.kubernetes.access.Tree;
import io.herald.placement.owners.MoveEffects.PodStability;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads from a Service's EndpointSlices whether and when its pods have changed. */
final class SliceHistory {

  private SliceHistory() {}

  /**
   * Evaluates all slices of one Service. Its pods count as the same for all connections if it has
   * one slice for each IP family, and each lists a single endpoint or has never been edited.
   */
  static PodStability of(List<Tree> slices) {
    boolean onePerFamily =
        slices.stream().map(slice -> slice.text("addressType")).distinct().count() == slices.size();
    boolean stable =
        slices.stream()
            .allMatch(
                slice ->
                    slice.objects("endpoints").size() == 1
                        || slice.at("metadata").number("generation") == 1);
    return new PodStability(!slices.isEmpty() && onePerFamily && stable, lastWrite(slices));
  }

  private static Optional<Instant> lastWrite(List<Tree> slices) {
    return slices.stream()
        .flatMap(slice -> slice.at("metadata").objects("managedFields").stream())
        .flatMap(writer -> Stream.of(writer.text("time")).filter(time -> !time.isEmpty()))
        .map(Instant::parse)
        .max(Comparator.naturalOrder());
  }
}
