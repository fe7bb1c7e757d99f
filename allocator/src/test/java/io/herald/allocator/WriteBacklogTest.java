package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteBacklogTest {

  @ParameterizedTest(name = "{0} begun, {1} ended, a rest of {2} ms: {3} ms")
  @CsvSource({
    "0, 0, 0, 0",
    "16, 0, 0, 0",
    "116, 0, 0, 300",
    "116, 0, 500, 500",
    "10000, 0, 0, 1000",
    "10000, 0, 4000, 4000",
    "10000, 9999, 0, 0"
  })
  void pass_waitsOnlyForALargeBacklog_andAtMostASecond(int begun, int ended, int rest, int waits) {
    var backlog = new WriteBacklog();
    IntStream.range(0, begun).forEach(i -> backlog.beginWrite());
    IntStream.range(0, ended).forEach(i -> backlog.finishWrite());
    assertThat(backlog.delay(Duration.ofMillis(rest))).hasMillis(waits);
  }
}
