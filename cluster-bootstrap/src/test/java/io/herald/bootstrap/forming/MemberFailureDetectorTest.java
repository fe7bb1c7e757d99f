package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import akka.remote.FailureDetector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberFailureDetectorTest {
  /** A substitute for Akka's detector, with a timeout of 3 s. */
  private record ThreeSeconds(AtomicLong seconds) implements FailureDetector {
    @Override
    public boolean isAvailable() {
      return seconds.get() < 3;
    }

    @Override
    public boolean isMonitoring() {
      return true;
    }

    @Override
    public void heartbeat() {}
  }

  @ParameterizedTest(name = "with {0} members, a silent one is unreachable after {1} s")
  @CsvSource({"0, 3", "12, 3", "14, 7", "24, 12", "100, 15"})
  void timeout(int members, long expected) {
    var seconds = new AtomicLong();
    var detector =
        new MemberFailureDetector(
            new ThreeSeconds(seconds),
            () -> members,
            () -> TimeUnit.SECONDS.toNanos(seconds.get()));
    detector.heartbeat();

    while (detector.isAvailable()) {
      seconds.incrementAndGet();
    }

    assertThat(seconds).hasValue(expected);
  }
}
