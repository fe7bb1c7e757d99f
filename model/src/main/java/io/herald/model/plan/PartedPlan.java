package io.herald.model.plan;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A {@link Plan} that is split by address for replication. Each part fits into one message, however
 * many addresses there are, and a change rewrites only the parts that it affects.
 */
public record PartedPlan(Head head, List<Part> parts) {

  /**
   * The table of contents. A plan is complete with its head and each part in the listed version or
   * a newer one.
   *
   * @param singlePart the part, if there is just one, so that most plans need a single message
   */
  public record Head(
      PlanVersion version,
      List<PlanVersion> parts,
      List<IpRange> pools,
      List<ProbeTarget> probeTargets,
      Optional<Part> singlePart) {

    public Head {
      parts = List.copyOf(parts);
      pools = List.copyOf(pools);
      probeTargets = List.copyOf(probeTargets);
    }
  }

  /**
   * Some addresses of a plan.
   *
   * @param version the version of the plan that last changed them
   * @param count the number of parts of that plan
   * @param assignments sorted by address
   */
  public record Part(PlanVersion version, int count, List<Assignment> assignments) {

    public Part {
      assignments = List.copyOf(assignments);
    }

    /** Returns a copy with {@linkplain Assignment#shared canonical} assignments. */
    Part shared() {
      return new Part(version, count, assignments.stream().map(Assignment::shared).toList());
    }
  }

  /** Limits the average part to about 10 KB, a tenth of the maximum message size. */
  static final int MAX_ASSIGNMENTS = 256;

  /**
   * The maximum total length of the Service names in a part. Thousands of Services may share one
   * address, and an oversized message would block every later plan.
   */
  static final int MAX_NAME_CHARACTERS = 120_000;

  public PartedPlan {
    parts = List.copyOf(parts);
  }

  /**
   * Splits a plan.
   *
   * @param before the last plan that this term published; unchanged parts keep their versions.
   *     Without it every part is new, and overrides late writes of an earlier term
   */
  public static PartedPlan of(Plan plan, Optional<PartedPlan> before) {
    int count = count(plan.assignments().size(), before.map(last -> last.parts.size()).orElse(1));
    List<List<Assignment>> split =
        IntStream.range(0, count).<List<Assignment>>mapToObj(i -> new ArrayList<>()).toList();
    for (Assignment assignment : plan.assignments().values()) {
      split.get(Hashes.block(assignment.address()) & (count - 1)).add(assignment);
    }
    List<Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Part next = new Part(plan.version(), count, withTruncatedNames(split.get(i)));
      int index = i;
      parts.add(
          before
              .filter(last -> last.parts.size() == count)
              .map(last -> last.parts.get(index))
              .filter(last -> last.assignments.equals(next.assignments))
              .orElse(next));
    }
    Head head =
        new Head(
            plan.version(),
            parts.stream().map(Part::version).toList(),
            plan.pools(),
            plan.probeTargets(),
            count == 1 ? Optional.of(parts.get(0)) : Optional.empty());
    return new PartedPlan(head, parts);
  }

  /** Drops Service names if they are too long in total. Speakers only display them. */
  private static List<Assignment> withTruncatedNames(List<Assignment> part) {
    int all = part.stream().mapToInt(assignment -> lengthOf(assignment.services())).sum();
    int max = MAX_NAME_CHARACTERS / Math.max(1, part.size());
    return all <= MAX_NAME_CHARACTERS
        ? part
        : part.stream().map(assignment -> assignment.withFirstServices(max)).toList();
  }

  private static int lengthOf(Collection<ServiceKey> services) {
    return services.stream().mapToInt(PartedPlan::lengthOf).sum();
  }

  static int lengthOf(ServiceKey service) {
    return service.namespace().length() + service.name().length();
  }

  /** Returns the number of parts: a power of two that rarely changes, as that rewrites them all. */
  private static int count(int assignments, int before) {
    int count = before;
    while (assignments > count * MAX_ASSIGNMENTS) {
      count *= 2;
    }
    while (count > 1 && assignments < count * MAX_ASSIGNMENTS / 4) {
      count /= 2;
    }
    return count;
  }

  /** The numbers of the parts that are new with this plan and not in its head. */
  public List<Integer> changed() {
    return head.singlePart().isPresent()
        ? List.of()
        : IntStream.range(0, parts.size())
            .filter(i -> parts.get(i).version().equals(head.version()))
            .boxed()
            .toList();
  }
}
