package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.forming.FormingRule.Decision;
import io.herald.bootstrap.forming.FormingRule.View;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormingRuleTest {
  private static <A> FormingRule<A> rule() {
    return new FormingRule<>(Duration.ofSeconds(2), Duration.ofSeconds(8));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                 | self | answer | silent | absent | members | stable s | decision
          a cluster is heard of                  | b    | a      |        | b,c    | a       | 0        | JOIN
          a cluster is heard of, one is absent   | a    | a,b    |        | c      | b       | 100      | JOIN
          alone in the list, too early           | a    | a      |        |        |         | 1        | WAIT
          alone in the list                      | a    | a      |        |        |         | 2        | FORM
          all answer, first in order             | a    | a,b,c  |        |        |         | 2        | FORM
          all answer, first in order, too early  | a    | a,b,c  |        |        |         | 1        | WAIT
          all answer, second in order            | b    | a,b,c  |        |        |         | 2        | WAIT
          one is switched off, within the grace  | a    | a,b    |        | c      |         | 7        | WAIT
          one is switched off, grace over        | a    | a,b    |        | c      |         | 8        | FORM
          the first is switched off, grace over  | b    | b,c    |        | a      |         | 8        | FORM
          the first is switched off, not our turn| c    | b,c    |        | a      |         | 8        | WAIT
          a firewall drops all                   | c    | c      |        | a,b    |         | 8        | FORM
          a slow one may be in a cluster         | a    | a,b    | c      |        |         | 23       | WAIT
          it never answers                       | a    | a,b    | c      |        |         | 24       | FORM
          the first is slow, second waits        | b    | b      | a,c    |        |         | 47       | WAIT
          the first never answers                | b    | b      | a,c    |        |         | 48       | FORM
          the first is stuck, second waits       | b    | a,b    |        |        |         | 47       | WAIT
          the first is stuck, second goes ahead  | b    | a,b    |        |        |         | 48       | FORM
          two are stuck, third goes ahead        | c    | a,b,c  |        |        |         | 72       | FORM
          others do not list us                  | c    | a,b    |        |        |         | 100      | WAIT
          nobody answers, not even we            | a    |        | a      | b      |         | 100      | WAIT
          the list is empty                      | a    |        |        |        |         | 100      | WAIT
          """)
  void decide_oneView_givesDecision(
      String description,
      String self,
      String answer,
      String silent,
      String absent,
      String members,
      int stable,
      Decision decision) {
    var present = new TreeSet<>(set(answer));
    present.addAll(set(silent));
    var view = new View<>(self, present, set(silent), set(absent), set(members), Duration.ZERO);
    FormingRule<String> rule = rule();
    rule.decide(view, Duration.ofSeconds(1000));

    assertThat(rule.decide(view, Duration.ofSeconds(1000 + stable)))
        .as(description)
        .isEqualTo(decision);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                        | self | first list | second list | after s | absent | decision
          the margin has passed         | a    | a,b        | a,b         | 2       |        | FORM
          the margin has not passed     | a    | a,b        | a,b         | 1       |        | WAIT
          the list has changed          | a    | a          | a,b         | 9       |        | WAIT
          the view has another list     | a    | a          | a           | 9       |        | WAIT
          an absent one keeps its grace | a    | a,b,c      | a,b,c       | 9       | c      | WAIT
          the first one keeps its turn  | b    | a,b        | a,b         | 99      |        | WAIT
          """)
  void decide_listsFromBeforeTheFirstDecision_countOnlyForTheStableMargin(
      String description,
      String self,
      String first,
      String second,
      int seconds,
      String absent,
      Decision decision) {
    var known = new KnownSpeakers();
    known.listed(set(first), Duration.ofSeconds(100));
    known.listed(set(second), Duration.ofSeconds(100 + seconds));
    var present = new TreeSet<>(set("a,b"));
    var all = new TreeSet<>(present);
    all.addAll(set(absent));
    var view = new View<>(self, present, Set.of(), set(absent), Set.of(), known.stableFor(all));
    FormingRule<String> rule = rule();

    assertThat(rule.decide(view, Duration.ofSeconds(1000))).as(description).isEqualTo(decision);
  }

  @Test
  void decide_listChanges_restartsTheWait() {
    FormingRule<String> rule = rule();
    rule.decide(answering("a", "a", null), Duration.ZERO);
    rule.decide(answering("a", "a,b", null), Duration.ofSeconds(1));

    assertThat(rule.decide(answering("a", "a,b", null), Duration.ofSeconds(2)))
        .isEqualTo(Decision.WAIT);
  }

  @Test
  void decide_firstSpeakerKeepsCrashing_isWaitedForOnce() {
    FormingRule<String> rule = rule();
    for (int second = 0; second <= 9; second++) {
      var view = second % 2 == 0 ? answering("b", "b", "a") : answering("b", "a,b", null);
      assertThat(rule.decide(view, Duration.ofSeconds(second))).isEqualTo(Decision.WAIT);
    }
    assertThat(rule.decide(answering("b", "b", "a"), Duration.ofSeconds(10)))
        .isEqualTo(Decision.FORM);
  }

  private static View<String> answering(String self, String present, String absent) {
    return new View<>(
        self, new TreeSet<>(set(present)), Set.of(), set(absent), Set.of(), Duration.ZERO);
  }

  /**
   * Speakers start within a minute, and every answer takes up to 15 s, which is longer than the
   * grace period. The others learn of a founder's cluster only after that delay.
   */
  @Property
  void decide_slowSpeakersThatReachEachOther_formExactlyOneCluster(
      @ForAll @Size(min = 1, max = 12) List<@IntRange(max = 60) Integer> starts,
      @ForAll @IntRange(max = 3) int switchedOff,
      @ForAll @IntRange(max = 15) int delay) {
    var founded = new HashMap<Integer, Integer>();
    var joined = new HashSet<Integer>();
    var rules = starts.stream().map(start -> FormingRuleTest.<Integer>rule()).toList();
    for (int now = 0; now <= 150; now++) {
      for (int self = 0; self < starts.size(); self++) {
        if (starts.get(self) <= now && !joined.contains(self)) {
          var view = view(self, starts, switchedOff, delay, founded, now);
          var decision = rules.get(self).decide(view, Duration.ofSeconds(now));
          if (decision == Decision.FORM) {
            founded.put(self, now);
          }
          if (decision != Decision.WAIT) {
            joined.add(self);
          }
        }
      }
    }
    assertThat(founded).hasSize(1);
    assertThat(joined).hasSameSizeAs(starts);
  }

  private static View<Integer> view(
      int self,
      List<Integer> starts,
      int switchedOff,
      int delay,
      Map<Integer, Integer> founded,
      int now) {
    var present = new TreeSet<Integer>();
    var silent = new HashSet<Integer>();
    var absent = new HashSet<Integer>();
    var members = new HashSet<Integer>();
    for (int other = 0; other < starts.size() + switchedOff; other++) {
      if (other >= starts.size() || starts.get(other) > now) {
        absent.add(other);
        continue;
      }
      present.add(other);
      int asked = other == self ? now : now - delay;
      if (asked < Math.max(starts.get(self), starts.get(other))) {
        silent.add(other);
      } else if (founded.getOrDefault(other, Integer.MAX_VALUE) <= asked) {
        members.add(other);
      }
    }
    return new View<>(self, present, silent, absent, members, Duration.ZERO);
  }

  private static Set<String> set(String names) {
    return names == null ? Set.of() : Arrays.stream(names.split(",")).collect(Collectors.toSet());
  }
}
