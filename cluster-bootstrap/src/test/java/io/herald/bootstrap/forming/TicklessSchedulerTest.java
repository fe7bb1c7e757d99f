package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.Scheduler;
import akka.actor.SchedulerException;
import akka.event.NoLogging;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {
  private static final Duration SOON = Duration.ofMillis(2);
  private static final Duration NEVER = Duration.ofDays(365);

  /** Tasks run on the scheduler's thread, in the order in which they are due. */
  private static final ExecutionContext DIRECT = ExecutionContext.fromExecutor(Runnable::run);

  private final TicklessScheduler scheduler =
      new TicklessScheduler(ConfigFactory.empty(), NoLogging.getInstance(), Thread::new);
  private final AtomicInteger runs = new AtomicInteger();

  @AfterEach
  void close() {
    scheduler.close();
  }

  private void letTimePass() throws InterruptedException {
    var passed = new CountDownLatch(1);
    scheduler.scheduleOnce(SOON.multipliedBy(20), passed::countDown, DIRECT);
    assertThat(passed.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "1003, 250, 1250",
    "1130, 250, 1500",
    "1130, 500, 1500",
    "1130, 2500, 3500",
    "1400, 60000, 61000",
    "1600, 60000, 62000",
    "1130, 333, 1463"
  })
  void periodicTimers_areAlignedToACommonGrid(long now, long delay, long due) {
    long milli = 1_000_000;
    assertThat(TicklessScheduler.nextAlignedTime(now * milli, delay * milli))
        .isEqualTo(due * milli);
  }

  @Test
  void singleTimer_eitherRunsOrIsCancelled() throws InterruptedException {
    var ran = scheduler.scheduleOnce(SOON, runs::incrementAndGet, DIRECT);
    var waits = scheduler.scheduleOnce(NEVER, runs::incrementAndGet, DIRECT);
    letTimePass();

    assertThat(runs).hasValue(1);
    assertThat(ran.cancel()).isFalse();
    assertThat(ran.isCancelled()).isFalse();
    assertThat(waits.cancel()).isTrue();
    assertThat(waits.cancel()).isFalse();
    assertThat(waits.isCancelled()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void periodicTimer_repeatsUntilCancelled(boolean fixedRate) throws InterruptedException {
    var thrice = new CountDownLatch(3);
    Runnable task =
        () -> {
          runs.incrementAndGet();
          thrice.countDown();
        };
    var timer =
        fixedRate
            ? scheduler.scheduleAtFixedRate(SOON, SOON, task, DIRECT)
            : scheduler.scheduleWithFixedDelay(SOON, SOON, task, DIRECT);
    assertThat(thrice.await(1, TimeUnit.MINUTES)).isTrue();

    assertThat(timer.cancel()).isTrue();
    letTimePass();
    int before = runs.get();
    letTimePass();
    assertThat(runs).hasValue(before);
  }

  @Test
  void timerOfAStoppedActor_ends_andOthersContinue() throws InterruptedException {
    Runnable task =
        () -> {
          runs.incrementAndGet();
          throw new SchedulerException("timer active for terminated actor");
        };
    scheduler.scheduleWithFixedDelay(SOON, SOON, task, DIRECT);
    letTimePass();
    letTimePass();
    assertThat(runs).hasValue(1);
  }

  /** A speaker replaces its actor system many times, and none may leave threads behind. */
  @Test
  void close_runsAkkasShutdownTasks_andRejectsNewTasksAsAkkaExpects() {
    Scheduler.TaskRunOnClose endThreads = runs::incrementAndGet;
    scheduler.scheduleOnce(NEVER, endThreads, DIRECT);
    scheduler.scheduleOnce(NEVER, endThreads, DIRECT).cancel();
    scheduler.scheduleOnce(NEVER, () -> runs.addAndGet(10), DIRECT);

    scheduler.close();

    assertThat(runs).hasValue(1);
    assertThatIllegalStateException()
        .isThrownBy(() -> scheduler.scheduleOnce(SOON, endThreads, DIRECT));
  }
}
