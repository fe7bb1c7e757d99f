package io.herald.actors.replication;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.MultipartPlan.Head;
import io.herald.model.plan.MultipartPlan.Part;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles a plan from the head and the parts of a {@link MultipartPlan}. These arrive in any
 * order, and some never arrive: if a newer plan replaces the head before all parts are there, the
 * older plan is skipped. Not thread-safe.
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

  /**
   * Returns the indexes of the plan's parts that have not arrived in the version that the plan's
   * head requires. The list is empty as long as no head has arrived.
   */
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

  boolean hasHeadAfter(PlanVersion known) {
    return head != null && head.version().isAfter(known);
  }

  /** Returns the newest plan, if it is newer than {@code known} and all its parts have arrived. */
  public Optional<Plan> planAfter(PlanVersion known) {
    if (head == null || !hasHeadAfter(known) || !missing().isEmpty()) {
      return Optional.empty();
    }
    parts.keySet().removeIf(number -> number >= head.parts().size());
    return Optional.of(all(head));
  }

  /**
   * Returns the newest plan if it is newer than {@code known}, even if some of its parts have not
   * arrived. Their last known assignments are used instead. An allocator needs this if its
   * predecessor died while writing a plan.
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
