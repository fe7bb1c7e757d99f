package io.herald.allocator.explain;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Publishes each lasting problem of a Service or a namespace as an event, since {@code kubectl
 * describe} shows no conditions. Not thread-safe.
 */
public final class ProblemEvents {

  /**
   * How long a problem must last before its event is published. This leaves time for the pods of a
   * new Service to start, and for the probes that verify spreading to finish.
   */
  static final Duration GRACE = Duration.ofSeconds(30);

  /**
   * The most events that one call of {@link #update} publishes. A mistake in a pool can affect
   * thousands of Services, and other events must not queue behind theirs.
   */
  private static final int MAX_PER_UPDATE = 20;

  /**
   * Identifies a problem for as long as it lasts. The message is a part of it, because an object
   * can have several problems with one code, such as two misspelled annotations.
   */
  private record Key(ObjectRef object, String reason, String message) {}

  private final Consumer<Event> publish;
  private final Map<Key, Long> firstSeen = new HashMap<>();
  private final Map<ServiceKey, Map<Key, Problem>> ofServices = new HashMap<>();
  private final Set<Key> published = new HashSet<>();
  private Optional<DecisionPass> last = Optional.empty();

  public ProblemEvents(Consumer<Event> publish) {
    this.publish = publish;
  }

  /**
   * Publishes one event for each problem that has lasted for {@link #GRACE} and has no event yet.
   * Call it every few seconds, with the current {@link System#nanoTime}.
   */
  public void update(DecisionPass pass, long nanos) {
    AllocatorProblems problems = new AllocatorProblems(pass);
    for (ServiceKey key :
        last.map(pass::changedServices).orElseGet(pass.snapshot().services()::keySet)) {
      Map<Key, Problem> found = new LinkedHashMap<>();
      Service service = pass.snapshot().services().get(key);
      if (service != null) {
        problems.ofService(service).stream()
            .filter(problem -> !hasOwnEvent(problem))
            .forEach(
                problem ->
                    found.putIfAbsent(
                        new Key(service.ref(), problem.code(), problem.message()), problem));
      }
      ofServices.compute(key, (same, old) -> found.isEmpty() ? null : Map.copyOf(found));
    }
    last = Optional.of(pass);
    Map<Key, Problem> current = new LinkedHashMap<>();
    // The event of a Namespace is stored in that namespace, where its tenant can read it.
    problems
        .ofNamespaces()
        .forEach(
            (name, problem) ->
                current.put(
                    new Key(
                        new ObjectRef("v1", "Namespace", name, name, ""),
                        EventReason.NAMESPACE_OVER_BUDGET.label(),
                        problem.message()),
                    problem));
    ofServices.values().forEach(current::putAll);
    int budget = MAX_PER_UPDATE;
    for (Map.Entry<Key, Problem> entry : current.entrySet()) {
      Key key = entry.getKey();
      if (nanos - firstSeen.computeIfAbsent(key, unused -> nanos) >= GRACE.toNanos()
          && budget > 0
          && published.add(key)) {
        budget--;
        publish.accept(
            new Event(
                key.object(),
                Event.Type.WARNING,
                key.reason(),
                entry.getValue().line(),
                Event.ALLOCATOR,
                pass.placementSettings().node()));
      }
    }
    firstSeen.keySet().retainAll(current.keySet());
    published.retainAll(current.keySet());
  }

  /** Returns whether allocation or placement already publishes an event for the problem. */
  private static boolean hasOwnEvent(Problem problem) {
    return problem.is(
        ProblemCode.NO_ADDRESS, ProblemCode.NOT_ANNOUNCED, ProblemCode.NODE_ADDRESS_IN_USE);
  }
}
