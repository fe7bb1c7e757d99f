package io.herald.allocator.placement;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Plan;
import io.herald.actors.snapshot.Node;
import io.herald.actors.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What speakers out of sight keep: those that nobody has reached for a while, without a word from
 * them. They are dead, or cut off and answering as ever; nobody here can tell.
 *
 * <p>Nobody has to. A standby takes over without the plan and says so, and one that may itself be
 * cut off doubts its claim, which the plan then does not follow. So the plan takes nothing from a
 * speaker because it is out of sight, but only because another has taken it over:
 *
 * <ul>
 *   <li>It keeps its addresses, with their epochs. Who would own them if it were dead stands by
 *       first, so that there is always somebody in sight to take over.
 *   <li>It goes on standing by for the others, after everybody in sight.
 *   <li>It is given nothing new.
 *   <li>If it fails a check, it is no standby, and gives up its addresses to a node that passes.
 * </ul>
 *
 * <p>A plan without it would be the newest one when a cut heals. Made on the smaller side, it would
 * draw every address there by its epochs, and have nobody announce what that side may not.
 */
public final class UnreachableOwners {

  private final PlacementInput input;
  private final Set<String> absent;
  private final int maxCandidates;
  private final NodeHealth health;
  private final Map<IpAddress, Long> claimed = new HashMap<>();

  private UnreachableOwners(PlacementInput input, Set<String> outOfSight, int maxCandidates) {
    this.input = input;
    this.maxCandidates = maxCandidates;
    Map<String, Node> nodes = input.snapshot().nodes();
    health = new NodeHealth(nodes);
    absent = new HashSet<>(outOfSight);
    absent.removeIf(node -> !nodes.containsKey(node) || nodes.get(node).leaving());
    for (Claim claim : input.claims()) {
      claimed.merge(claim.address(), claim.epoch(), Math::max);
    }
  }

  /**
   * The plan that counts. What nobody in sight may announce is reported as announced by nobody.
   *
   * @param made what {@link Placement} made of {@code input}, as if those out of sight were dead
   * @param outOfSight nodes whose speakers are out of reach without a word from them; one that
   *     Kubernetes does not know any more, or knows to be shut down, is dead
   */
  public static PlacementResult keep(
      PlacementResult made,
      PlacementInput input,
      Set<String> outOfSight,
      PlacementSettings settings) {
    UnreachableOwners absentees =
        new UnreachableOwners(input, outOfSight, settings.maxCandidates());
    return absentees.absent.isEmpty() ? made : absentees.keep(made);
  }

  private PlacementResult keep(PlacementResult made) {
    List<Assignment> assignments = new ArrayList<>();
    TreeMap<IpAddress, String> explanations = new TreeMap<>(made.explanations());
    TreeMap<IpAddress, Unannounced> addresses = new TreeMap<>(made.unannounced());
    Map<ServiceKey, Unannounced> services = new HashMap<>(made.unannouncedServices());
    for (Assignment next : made.plan().assignments().values()) {
      Assignment kept =
          input.previous().assignment(next.address()).map(old -> keep(old, next)).orElse(next);
      kept.owner()
          .map(Candidate::node)
          .filter(absent::contains)
          .map(node -> "stays on " + node + ", which is out of sight")
          .ifPresent(reason -> explanations.put(kept.address(), reason));
      kept.owner()
          .map(Candidate::node)
          .filter(absent::contains)
          .flatMap(node -> health.lastResort(node, kept.address().family()))
          // Without pods, another node would not help.
          .filter(
              why ->
                  kept.services().stream()
                      .anyMatch(service -> input.snapshot().endpointsOf(service).anyServing()))
          .ifPresent(
              why -> {
                addresses.put(kept.address(), why);
                kept.services()
                    .forEach(service -> services.put(service, why.unservedAt(kept.address())));
              });
      assignments.add(kept);
    }
    Plan plan = Plan.of(made.plan().version(), assignments, made.plan().pools());
    return new PlacementResult(
        plan.sharing(input.previous()),
        explanations,
        addresses,
        services,
        made.nearer(),
        made.warnings());
  }

  private Assignment keep(Assignment old, Assignment next) {
    SortedSet<ServiceKey> services = remaining(old);
    boolean takenOver = claimed.getOrDefault(old.address(), 0L) > old.epoch();
    boolean replaced =
        old.owner().filter(owner -> !passes(owner, old)).isPresent()
            && next.owner().filter(owner -> passes(owner, old)).isPresent();
    if (isAbsent(old) && !takenOver && !replaced && !services.isEmpty()) {
      Stream<Candidate> standbys =
          Stream.concat(
              old.owner().stream(),
              next.candidates().stream().filter(candidate -> passes(candidate, old)));
      return new Assignment(
          old.address(), services, withAbsent(standbys, old), old.epoch(), old.retiring());
    }
    // With nobody before it, an absent standby would be the owner.
    return next.candidates().isEmpty()
        ? next
        : new Assignment(
            next.address(),
            next.services(),
            withAbsent(next.candidates().stream(), old),
            next.epoch(),
            next.retiring());
  }

  private boolean passes(Candidate candidate, Assignment assignment) {
    return !health.fails(candidate.node(), assignment.address().family());
  }

  private boolean isAbsent(Assignment old) {
    return old.owner().map(Candidate::node).filter(absent::contains).isPresent();
  }

  /** Of the Services that had the address, those that have it still. New ones are given nothing. */
  private SortedSet<ServiceKey> remaining(Assignment old) {
    SortedSet<ServiceKey> services = new TreeSet<>(old.services());
    services.removeIf(
        service -> !input.held().getOrDefault(service, List.of()).contains(old.address()));
    return services;
  }

  private List<Candidate> withAbsent(Stream<Candidate> first, Assignment old) {
    Stream<Candidate> last =
        old.candidates().stream()
            .filter(candidate -> absent.contains(candidate.node()) && passes(candidate, old));
    return Stream.of(first, last)
        .flatMap(Function.identity())
        .distinct()
        .limit(maxCandidates)
        .toList();
  }
}
