package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTest {

  /**
   * Members by age, "-" before who is lost; who acts, with "?" if it lacks the Lease; for how many
   * seconds nobody has; and who contends.
   */
  @ParameterizedTest(name = "{0}, {1} acts, nobody for {2} s: {3}")
  @CsvSource({
    // The oldest alive.
    "a b c,     '',  0,  a",
    "-a b c,    '',  0,  b",
    "-a -b c,   '',  0,  c",
    "-a b,      '',  0,  b",
    // Whoever acts goes on, and is left alone.
    "a b c,     b,   0,  b",
    "a b c,     b,   99, b",
    "a -b c,    b,   0,  a",
    // For a moment two may seem to act.
    "a b c,     a b, 0,  a b",
    // The first does not get to act: the next have their turn as well.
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
    List<Election.Voter<String>> members = members(byAge);
    Set<String> contending =
        members.stream()
            .filter(member -> !member.lost())
            .map(Election.Voter::id)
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
  void hasRival(String byAge, String acting, String expected) {
    assertThat(words(byAge))
        .filteredOn(
            self ->
                !self.startsWith("-") && !Election.hasRival(self, members(byAge), acting(acting)))
        .isEqualTo(words(expected));
  }

  private static List<Election.Voter<String>> members(String byAge) {
    return words(byAge).stream()
        .map(word -> new Election.Voter<>(word.replace("-", ""), word.contains("-")))
        .toList();
  }

  private static Election.Acting<String> acting(String text) {
    return new Election.Acting<>(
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
