package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTest {

  /**
   * The columns are: the members by age, with "-" before a lost one; the acting members, with "?"
   * if one lacks the Lease; the seconds for which none has acted; and the expected contenders.
   */
  @ParameterizedTest(name = "{0}, {1} acts, nobody for {2} s: {3}")
  @CsvSource({
    // The oldest live member contends.
    "a b c,     '',  0,  a",
    "-a b c,    '',  0,  b",
    "-a -b c,   '',  0,  c",
    "-a b,      '',  0,  b",
    // The acting member continues, and no other member contends.
    "a b c,     b,   0,  b",
    "a b c,     b,   99, b",
    "a -b c,    b,   0,  a",
    // Two members may briefly appear to act.
    "a b c,     a b, 0,  a b",
    // If the first member fails to act, the next ones contend as well.
    "a b c d,   '',  9,  a",
    "a b c d,   '',  10, a b",
    "a b c d,   '',  20, a b c",
    "a b c d,   '',  99, a b c",
    // A planner without the Lease continues, and does not keep the others from contending.
    "a b c,     a?,  0,  a",
    "a b c,     a?,  10, a b",
    "a b c,     c?,  0,  a c",
    "a b c,     a? b, 0, a b",
  })
  void contends(String byAge, String acting, int idle, String expected) {
    List<Election.Candidate<String>> members = members(byAge);
    Set<String> contending =
        members.stream()
            .filter(member -> !member.lost())
            .map(Election.Candidate::id)
            .filter(
                self -> Election.contends(self, members, acting(acting), Duration.ofSeconds(idle)))
            .collect(Collectors.toSet());
    assertThat(contending).containsExactlyInAnyOrderElementsOf(words(expected));
  }

  @ParameterizedTest(name = "{0}, {1} acts: {2} may plan")
  @CsvSource({
    "a b c,  '',    a b c",
    "a b c,  b?,    b",
    "a b c,  b? c?, b",
    "a b c,  a? c,  c",
    "-a b c, a c?,  c",
    "-a b c, a,     b c",
  })
  void hasCompetitor(String byAge, String acting, String expected) {
    assertThat(words(byAge))
        .filteredOn(
            self ->
                !self.startsWith("-")
                    && !Election.hasCompetitor(self, members(byAge), acting(acting)))
        .isEqualTo(words(expected));
  }

  @ParameterizedTest
  @CsvSource({"NO_PROCESS, a", "SILENT, ''", "HEARD, ''", "UNKNOWN, ''"})
  void stoppedSpeakers_excludeANodeThatMayBeCutOff(HeartbeatStatus heartbeat, String expected) {
    var entry = new NodeView.Entry(NodeStatus.UNKNOWN, 0, heartbeat, false, false, "192.0.2.1");

    assertThat(Election.stoppedSpeakers(new NodeView(Map.of("a", entry), Set.of("a"), Map.of())))
        .containsExactlyElementsOf(words(expected));
  }

  private static List<Election.Candidate<String>> members(String byAge) {
    return words(byAge).stream()
        .map(word -> new Election.Candidate<>(word.replace("-", ""), word.contains("-")))
        .toList();
  }

  private static Election.Planners<String> acting(String text) {
    return new Election.Planners<>(
        Set.copyOf(words(text.replace("?", ""))),
        words(text).stream()
            .filter(word -> word.endsWith("?"))
            .map(word -> word.replace("?", ""))
            .collect(Collectors.toSet()));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }
}
