package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SeenTest {
  private static final String ADDRESS = "10.0.0.1";

  private static List<String> wrongs(
      Set<String> addresses, List<String> unanswered, List<String> silent, List<String> problems) {
    return new Seen("a", addresses, unanswered, silent, problems).wrongs();
  }

  @Test
  void eachViolatedInvariant_hasItsOwnMessage() {
    assertThat(wrongs(Set.of(ADDRESS), List.of(), List.of(), List.of())).isEmpty();
    assertThat(wrongs(Set.of(), List.of(), List.of(), List.of("Allocated no pool")))
        .containsExactly("a has no address");
    assertThat(wrongs(Set.of(ADDRESS), List.of("2 nodes answer"), List.of(), List.of()))
        .containsExactly("a: 2 nodes answer");
    assertThat(wrongs(Set.of(ADDRESS), List.of(), List.of(ADDRESS), List.of()))
        .containsExactly("a: no page from " + ADDRESS);
    assertThat(wrongs(Set.of(ADDRESS), List.of(), List.of(), List.of("Announced no pod")))
        .containsExactly("a works, and is told: Announced no pod");
  }
}
