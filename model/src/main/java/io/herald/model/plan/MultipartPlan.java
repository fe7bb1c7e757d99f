package io.herald.model.plan;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A {@link Plan} that is divided for replication into parts, by the hash of each address, and a
 * head that lists the parts' versions. Each part fits into one message, however many addresses
 * there are, and a change rewrites only the head and the parts that it affects.
 *
 * @param source the assignments that were divided, against which the next plan is compared
 */
public record MultipartPlan(Head head, List<Part> parts, AddressMap<Assignment> source) {

  /**
   * The table of contents of a plan that is replicated in several parts. A speaker can use the plan
   * once it has this head, and every part in the listed version or a newer one.
   *
   * @param parts the minimum version of each part, in the order of the parts
   * @param singlePart the plan's only part, if it has just one. A small plan thus needs a single
   *     message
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
   * One separately replicated part of a plan, which holds the assignments of some of the addresses.
   *
   * @param version the version of the plan that last changed this part
   * @param count the number of parts into which that plan was divided
   * @param assignments the assignments, sorted by address
   */
  public record Part(PlanVersion version, int count, List<Assignment> assignments) {

    public Part {
      assignments = List.copyOf(assignments);
    }

    /**
     * Returns a copy of this part whose assignments are {@linkplain Assignment#shared interned},
     * which saves memory.
     */
    public Part shared() {
      return new Part(version, count, assignments.stream().map(Assignment::shared).toList());
    }
  }

  /**
   * The maximum average number of addresses in one part of the plan. It keeps a part at about 10
   * KB, which is a tenth of the maximum message size.
   */
  static final int MAX_ASSIGNMENTS = 256;

  /**
   * The maximum total length of the Service names in one part of the plan. Thousands of Services
   * may share one address, and a part that is too large for a message would keep every later plan
   * from reaching the speakers.
   */
  static final int MAX_NAME_CHARACTERS = 60_000;

  public MultipartPlan {
    parts = List.copyOf(parts);
  }

  /**
   * Divides a plan into a head and parts for replication.
   *
   * @param before the plan that this allocator published last. Parts that have not changed since
   *     then keep their versions, and so need not be sent. If it is empty, every part gets the new
   *     version, which also overrides any late writes of the previous allocator
   */
  public static MultipartPlan of(Plan plan, Optional<MultipartPlan> before) {
    int count = count(plan.assignments().size(), before.map(last -> last.parts.size()).orElse(1));
    Optional<MultipartPlan> alike = before.filter(last -> last.parts.size() == count);
    AddressMap<Assignment> source = plan.byAddress();
    BitSet touched = new BitSet();
    alike.ifPresentOrElse(
        last ->
            source
                .changesSince(last.source)
                .forEach(change -> touched.set(partOf(change.address(), count))),
        () -> touched.set(0, count));
    List<List<Assignment>> split =
        IntStream.range(0, count).<List<Assignment>>mapToObj(i -> new ArrayList<>()).toList();
    for (Assignment assignment : source.values()) {
      int index = partOf(assignment.address(), count);
      if (touched.get(index)) {
        split.get(index).add(assignment);
      }
    }
    List<Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Part next = new Part(plan.version(), count, withTruncatedNames(split.get(i)));
      int index = i;
      parts.add(
          alike
              .map(last -> last.parts.get(index))
              .filter(last -> !touched.get(index) || last.assignments.equals(next.assignments))
              .orElse(next));
    }
    Head head =
        new Head(
            plan.version(),
            parts.stream().map(Part::version).toList(),
            plan.pools(),
            plan.probeTargets(),
            count == 1 ? Optional.of(parts.get(0)) : Optional.empty());
    return new MultipartPlan(head, parts, source);
  }

  private static int partOf(IpAddress address, int count) {
    return Hashes.block(address) & (count - 1);
  }

  /**
   * Returns the assignments of one part, with only the first Services of each address if the
   * Service names are too long for one message. That is harmless, because speakers only display
   * these names.
   */
  private static List<Assignment> withTruncatedNames(List<Assignment> part) {
    int all = part.stream().mapToInt(assignment -> lengthOf(assignment.services())).sum();
    int max = MAX_NAME_CHARACTERS / Math.max(1, part.size());
    return all <= MAX_NAME_CHARACTERS
        ? part
        : part.stream().map(assignment -> assignment.withFirstServices(max)).toList();
  }

  private static int lengthOf(Collection<ServiceKey> services) {
    return services.stream().mapToInt(MultipartPlan::lengthOf).sum();
  }

  static int lengthOf(ServiceKey service) {
    return service.namespace().length() + service.name().length();
  }

  /**
   * Returns the number of parts into which a plan with this many assignments is divided, which is a
   * power of two. The previous number, {@code before}, is kept until the parts are overfull or less
   * than a quarter full, because changing it rewrites every part.
   */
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

  /**
   * Returns the indexes of the parts that changed in this version of the plan, and so have to be
   * sent. The list is empty if the plan has only one part, because the head then contains it.
   */
  public List<Integer> changed() {
    return head.singlePart().isPresent()
        ? List.of()
        : IntStream.range(0, parts.size())
            .filter(i -> parts.get(i).version().equals(head.version()))
            .boxed()
            .toList();
  }
}
