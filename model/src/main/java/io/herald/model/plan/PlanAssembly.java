package io.herald.model.plan;

import io.herald.model.plan.PartedPlan.Head;
import io.herald.model.plan.PartedPlan.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles a {@link PartedPlan}. The head and the parts arrive in any order, and some never do:
 * a plan whose parts are replaced before all have arrived is skipped. Not thread-safe.
 */
public final class PlanAssembly {
  private final Map<Integer, Part> parts = new HashMap<>();
  private @Nullable Head head;

  public void add(Head next) {
    head = next;
    next.singlePart().ifPresent(part -> add(0, part));
  }

  public void add(int number, Part part) {
    parts.put(number, part.shared());
  }

  /** The numbers of the parts that the newest plan still lacks; none without a head. */
  public List<Integer> missing() {
    return head == null
        ? List.of()
        : IntStream.range(0, head.parts().size()).filter(i -> !isHere(i)).boxed().toList();
  }

  private boolean isHere(int number) {
    Part part = parts.get(number);
    return head != null
        && part != null
        && part.count() == head.parts().size()
        && !head.parts().get(number).isAfter(part.version());
  }

  /** The newest plan, if it is newer than {@code known} and complete. */
  public Optional<Plan> planAfter(PlanVersion known) {
    if (head == null || !head.version().isAfter(known) || !missing().isEmpty()) {
      return Optional.empty();
    }
    parts.keySet().removeIf(number -> number >= head.parts().size());
    return Optional.of(all(head));
  }

  /**
   * Returns the newest plan even if it is incomplete, with the last known assignments for missing
   * parts. An allocator needs this if its predecessor died while writing a plan.
   */
  public Optional<Plan> partialAfter(PlanVersion known) {
    return Optional.ofNullable(head)
        .filter(newest -> newest.version().isAfter(known))
        .map(this::all);
  }

  private Plan all(Head newest) {
    List<Assignment> assignments = new ArrayList<>();
    parts.values().stream()
        .sorted(Comparator.comparing(Part::version))
        .forEach(part -> assignments.addAll(part.assignments()));
    return Plan.of(newest.version(), assignments, newest.pools())
        .withProbeTargets(newest.probeTargets());
  }
}
