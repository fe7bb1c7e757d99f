package io.herald.lab.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class SleepTest {
  @Test
  void during_permitLeftByAnEarlierWait_sleepsTheWholeTime() {
    var length = Duration.ofMillis(50);
    long start = System.nanoTime();
    LockSupport.unpark(Thread.currentThread());

    Sleep.during(length);

    assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(length.toNanos());
  }
}
