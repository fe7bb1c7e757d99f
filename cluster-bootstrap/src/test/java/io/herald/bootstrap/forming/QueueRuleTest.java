package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueRuleTest {

  @ParameterizedTest(name = "position {0} waits for {1}")
  @CsvSource({"0,", "3,", "4, 0", "23, 19", "29, 24", "99, 80", "100,"})
  void predecessor(int position, @Nullable Integer expected) {
    var listed = IntStream.range(0, 100).boxed().toList();

    assertThat(QueueRule.predecessor(listed, position, false))
        .isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest(name = "position {0} waits for {1}")
  @CsvSource({"3,", "4, 3", "99, 98"})
  void predecessor_ofAStarvedSpeaker(int position, @Nullable Integer expected) {
    var listed = IntStream.range(0, 100).boxed().toList();

    assertThat(QueueRule.predecessor(listed, position, true))
        .isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "2000000000 900000000 410, false",
    "2000000000 26000000000 410, true",
    "0 0 0, false",
    "'', false"
  })
  void isStarved(String schedstat, boolean expected) {
    assertThat(QueueRule.isStarved(schedstat)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0} until {1} s, then {2}: proceeds at {3} s")
  @CsvSource({
    "SETTLED, 0, SETTLED, 0",
    "ABSENT, 0, ABSENT, 8",
    "ABSENT, 7, SILENT, 24",
    "JOINING, 0, JOINING, 120",
    "JOINING, 30, SETTLED, 31",
    "QUEUED, 500, ABSENT, 508",
    "QUEUED, 500, SILENT, 524",
    "QUEUED, 500, JOINING, 620"
  })
  void mayProceed(QueueRule.State first, int until, QueueRule.State then, int expected) {
    var rule = new QueueRule(Duration.ofSeconds(8), Duration.ZERO);

    var proceeds =
        IntStream.range(0, 1000)
            .filter(now -> rule.mayProceed(now <= until ? first : then, Duration.ofSeconds(now)))
            .findFirst();

    assertThat(proceeds).hasValue(expected);
  }
}
