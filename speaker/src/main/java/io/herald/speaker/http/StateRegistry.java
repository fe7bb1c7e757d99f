package io.herald.speaker.http;

import com.google.gson.JsonElement;
import io.herald.allocator.explain.LastDecision;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateSection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The contents of {@code /state}, {@code /ready} and {@code /alive}. Components register a named
 * supplier for each section, condition or list of problems, and it is called for each request. Only
 * the supplier of a section may block. A supplier replaces an earlier one of the same name, so that
 * none remains from a previous actor system. Thread-safe.
 */
public final class StateRegistry {
  private final Map<StateSection, Supplier<JsonElement>> sections =
      new ConcurrentSkipListMap<>(Comparator.comparing(StateSection::label));
  private final Map<String, Supplier<String>> readiness = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<String>> liveness = new ConcurrentSkipListMap<>();

  private final Map<String, Supplier<List<Problem>>> problems = new ConcurrentSkipListMap<>();
  private volatile Supplier<LastDecision> lastDecision = () -> LastDecision.NONE;
  private volatile ServiceTests serviceTests = ServiceTests.NONE;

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

  void lastDecision(Supplier<LastDecision> source) {
    lastDecision = source;
  }

  LastDecision lastDecision() {
    return lastDecision.get();
  }

  public void serviceTests(ServiceTests tests) {
    serviceTests = tests;
  }

  ServiceTests serviceTests() {
    return serviceTests;
  }

  public void section(StateSection section, Supplier<JsonElement> value) {
    sections.put(section, value);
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

  /** Computes the sections for a request that names none, and returns them by label. */
  SortedMap<String, JsonElement> state() {
    return state(
        sections.keySet().stream()
            .filter(section -> !section.isOnRequest())
            .collect(Collectors.toSet()));
  }

  /** Computes those of the wanted sections that are registered, and returns them by label. */
  public SortedMap<String, JsonElement> state(Set<StateSection> wanted) {
    var state = new TreeMap<String, JsonElement>();
    sections.forEach(
        (section, value) -> {
          if (wanted.contains(section)) {
            state.put(section.label(), value.get());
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
