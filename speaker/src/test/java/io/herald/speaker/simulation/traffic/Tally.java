package io.herald.speaker.simulation.traffic;

import java.util.EnumMap;
import java.util.Map;

/** What the clients have seen, whoever was at fault. */
public final class Tally {
  public int requests;

  /** The requests whose first packet got no answer. */
  public int failedRequests;

  /** How often a speaker has marked a pod as not ready. */
  public int marks;

  private final Map<Session.Kind, Integer> opened = new EnumMap<>(Session.Kind.class);
  private final Map<Session.Kind, Integer> disturbed = new EnumMap<>(Session.Kind.class);

  void recordRequest(boolean answered) {
    requests++;
    failedRequests += answered ? 0 : 1;
  }

  void recordOpened(Session.Kind kind) {
    opened.merge(kind, 1, Integer::sum);
  }

  void recordDisturbed(Session.Kind kind) {
    disturbed.merge(kind, 1, Integer::sum);
  }

  /** Returns how many sessions were opened, including those that replace disturbed ones. */
  public int opened(Session.Kind kind) {
    return opened.getOrDefault(kind, 0);
  }

  /** Returns how many sessions have broken, or have changed their pod or their source. */
  public int disturbed(Session.Kind kind) {
    return disturbed.getOrDefault(kind, 0);
  }

  /** Returns the number of disturbed sessions of all kinds. */
  public int disturbed() {
    return disturbed.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Override
  public String toString() {
    return "%d of %d requests failed, sessions opened %s, disturbed %s, %d marks"
        .formatted(failedRequests, requests, opened, disturbed, marks);
  }
}
