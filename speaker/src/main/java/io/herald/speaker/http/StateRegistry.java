package io.herald.speaker.http;

import com.google.gson.JsonElement;
import io.herald.allocator.explain.DecisionPass;
import io.herald.model.problem.Problem;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The contents of {@code /state}, {@code /ready} and {@code /alive}. Components register a supplier
 * for each entry; it is called on request, and only that of a section may block. A supplier
 * replaces an earlier one of the same name, so that none remains from a previous actor system.
 * Thread-safe.
 */
public final class StateRegistry {
  private final Map<String, Supplier<JsonElement>> sections = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<String>> readiness = new ConcurrentSkipListMap<>();
  private final Set<String> expensiveSections = ConcurrentHashMap.newKeySet();
  private final Map<String, Supplier<String>> liveness = new ConcurrentSkipListMap<>();

  private final Map<String, Supplier<List<Problem>>> problems = new ConcurrentSkipListMap<>();
  private volatile Supplier<Optional<DecisionPass>> lastPass = Optional::empty;

  /** Adds what one part of the speaker contributes to the list of problems. */
  public void problems(String part, Supplier<List<Problem>> found) {
    problems.put(part, found);
  }

  public List<Problem> problems() {
    return problems.values().stream().flatMap(part -> part.get().stream()).toList();
  }

  void lastPass(Supplier<Optional<DecisionPass>> source) {
    lastPass = source;
  }

  Optional<DecisionPass> lastPass() {
    return lastPass.get();
  }

  /** Adds a field to the object that {@code /state} serves. */
  public void section(String name, Supplier<JsonElement> value) {
    sections.put(name, value);
  }

  /** Adds a field that is expensive to compute, and served only to requests that name it. */
  void costlySection(String name, Supplier<JsonElement> value) {
    section(name, value);
    expensiveSections.add(name);
  }

  /** Adds a condition of {@code /ready}; {@code problem} is empty when it holds. */
  public void readiness(String name, Supplier<String> problem) {
    readiness.put(name, problem);
  }

  /**
   * Adds a condition of {@code /alive}; {@code problem} is empty when it holds. A failure makes
   * Kubernetes restart the container, so use this only for problems that need a restart.
   */
  public void liveness(String name, Supplier<String> problem) {
    liveness.put(name, problem);
  }

  /** Returns every section except the expensive ones. */
  SortedMap<String, JsonElement> state() {
    Set<String> names = new HashSet<>(sections.keySet());
    names.removeAll(expensiveSections);
    return state(names);
  }

  public SortedMap<String, JsonElement> state(Set<String> names) {
    var state = new TreeMap<String, JsonElement>();
    sections.forEach(
        (name, value) -> {
          if (names.contains(name)) {
            state.put(name, value.get());
          }
        });
    return Collections.unmodifiableSortedMap(state);
  }

  public Map<String, String> notReady() {
    return failing(readiness);
  }

  public Map<String, String> notAlive() {
    return failing(liveness);
  }

  private static Map<String, String> failing(Map<String, Supplier<String>> conditions) {
    var failing = new TreeMap<String, String>();
    conditions.forEach(
        (name, condition) -> {
          var problem = condition.get();
          if (!problem.isEmpty()) {
            failing.put(name, problem);
          }
        });
    return failing;
  }
}
