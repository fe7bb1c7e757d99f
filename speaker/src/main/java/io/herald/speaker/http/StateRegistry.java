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
 * The contents of {@code /state}, {@code /ready} and {@code /alive}. Components register a named
 * supplier for each section, condition or list of problems, and it is called for each request. Only
 * the supplier of a section may block. A supplier replaces an earlier one of the same name, so that
 * none remains from a previous actor system. Thread-safe.
 */
public final class StateRegistry {
  private final Map<String, Supplier<JsonElement>> sections = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<String>> readiness = new ConcurrentSkipListMap<>();
  private final Set<String> expensiveSections = ConcurrentHashMap.newKeySet();
  private final Map<String, Supplier<String>> liveness = new ConcurrentSkipListMap<>();

  private final Map<String, Supplier<List<Problem>>> problems = new ConcurrentSkipListMap<>();
  private volatile Supplier<Optional<DecisionPass>> lastAllocationPass = Optional::empty;

  /**
   * Registers a supplier of problems under the name of the component that detects them. Its
   * problems appear in {@code /state} and in the metric {@code herald_problems}.
   */
  public void problems(String component, Supplier<List<Problem>> found) {
    problems.put(component, found);
  }

  public List<Problem> problems() {
    return problems.values().stream().flatMap(component -> component.get().stream()).toList();
  }

  void lastAllocationPass(Supplier<Optional<DecisionPass>> source) {
    lastAllocationPass = source;
  }

  Optional<DecisionPass> lastAllocationPass() {
    return lastAllocationPass.get();
  }

  /**
   * Registers a section, which is a top-level field of the JSON object that {@code /state} serves.
   */
  public void section(String name, Supplier<JsonElement> value) {
    sections.put(name, value);
  }

  /**
   * Registers a section of {@code /state} that is expensive to compute, and is therefore served
   * only to requests that name it.
   */
  void expensiveSection(String name, Supplier<JsonElement> value) {
    section(name, value);
    expensiveSections.add(name);
  }

  /**
   * Registers a condition of {@code /ready}. {@code problem} returns why the speaker is not ready,
   * or an empty string if the condition holds.
   */
  public void readiness(String name, Supplier<String> problem) {
    readiness.put(name, problem);
  }

  /**
   * Registers a condition of {@code /alive}. {@code problem} returns what is wrong, or an empty
   * string if the condition holds. A failure makes Kubernetes restart the container, so use this
   * only for problems that need a restart.
   */
  public void liveness(String name, Supplier<String> problem) {
    liveness.put(name, problem);
  }

  /**
   * Computes and returns all sections of {@code /state} by name, except those that were registered
   * as expensive.
   */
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
