package io.herald.model.state;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A section of {@code /state}, which is a top-level field of its JSON object. {@link StateDocument}
 * describes the sections that have no description here.
 */
public enum StateSection {
  ALLOCATOR("allocator"),
  ANNOUNCED("announced"),
  API_WRITES("apiWrites"),
  BGP("bgp"),
  CLUSTER("cluster"),
  /** The number of open client connections through this node. */
  CONNECTIONS("connections"),
  /** The number of open client connections through this node, for each address. */
  CONNECTIONS_BY_ADDRESS("connectionsByAddress"),
  DEAD_NODES("deadNodes"),
  DEFAULT_ROUTES("defaultRoutes"),
  DOWN_NODES("downNodes"),
  FAILED_NODES("failedNodes"),
  PEERS("peers"),
  PLAN("plan"),
  POD_PROBES("podProbes"),
  PROBLEMS("problems"),
  /** Whether the speaker is ready, as its HTTP endpoint {@code /ready} reports. */
  READY("ready"),
  REPLACED_SPEAKERS("replacedSpeakers"),
  RINGS("rings"),
  RULES("rules"),
  SPEAKER("speaker"),
  SPEAKERS("speakers"),
  SPREAD("spread"),
  STANDS_IN_FOR("standsInFor"),
  UNREACHABLE("unreachable"),
  /** The environment variable of every setting, with its value. */
  VARIABLES("variables"),
  WIRE("wire");

  private final String label;

  StateSection(String label) {
    this.label = label;
  }

  /**
   * Returns the sections that have these labels. An unknown label is ignored, because a speaker of
   * a later release may ask for it.
   */
  public static Set<StateSection> withLabels(Collection<String> labels) {
    return Stream.of(values())
        .filter(section -> labels.contains(section.label))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the section's field name in {@code /state}, which is also its value for the query
   * parameter {@code section}. Other releases rely on it, so it must not change.
   */
  public String label() {
    return label;
  }

  /** Returns whether the section is served only to requests that name it. */
  public boolean isOnRequest() {
    return this == CONNECTIONS || this == CONNECTIONS_BY_ADDRESS || this == VARIABLES;
  }
}
