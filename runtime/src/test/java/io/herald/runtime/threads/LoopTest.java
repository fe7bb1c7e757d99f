package io.herald.runtime.threads;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class LoopTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private final AtomicInteger iterations = new AtomicInteger();
  private Loop loop = new Loop("unused", progress -> {});

  @AfterEach
  void end() {
    loop.close();
  }

  private void start(Loop.Iteration iteration) {
    loop =
        new Loop(
            "worker",
            progress -> {
              iterations.incrementAndGet();
              iteration.run(progress);
            });
    loop.start();
  }

  private static void hang(Progress progress) throws InterruptedException {
    progress.recordSuccess();
    progress.markIdle();
    new CountDownLatch(1).await();
  }

  @Test
  void iteration_throwsAnyThrowable_nextIterationRuns() {
    Throwable[] thrown = {
      new IllegalStateException("a"), new NoClassDefFoundError("b"), new StackOverflowError("c")
    };
    start(
        progress -> {
          if (iterations.get() <= thrown.length) {
            LoopTest.<RuntimeException>raise(thrown[iterations.get() - 1]);
          }
          hang(progress);
        });
    await().until(() -> iterations.get() == thrown.length + 1);
    await().until(() -> loop.problem(Duration.ZERO).isEmpty());
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void raise(Throwable thrown) throws T {
    throw (T) thrown;
  }

  @Test
  void problem_everyIterationFails_namesTheCause() {
    start(
        progress -> {
          throw new IllegalStateException("no such thing");
        });
    await()
        .untilAsserted(
            () ->
                assertThat(loop.problem(Duration.ofMillis(300)))
                    .isEqualTo(
                        "worker keeps failing: java.lang.IllegalStateException: no such"
                            + " thing"));
    assertThat(loop.problem(LONG)).as("it has not lasted for long").isEmpty();
  }

  @Test
  void problem_hangingIterationIsReported_waitingIterationIsNot() {
    start(progress -> new CountDownLatch(1).await());
    await()
        .untilAsserted(
            () ->
                assertThat(loop.problem(Duration.ofMillis(20)))
                    .startsWith("worker has been stuck for "));
    loop.close();
    start(LoopTest::hang);
    await().until(() -> loop.problem(Duration.ZERO).isEmpty());
  }

  @Test
  void interrupt_fromAnotherThread_doesNotStopTheLoop() {
    start(LoopTest::hang);
    await().until(() -> iterations.get() == 1);
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("worker"))
        .forEach(Thread::interrupt);
    await().until(() -> iterations.get() > 1);
  }

  @Test
  void close_whileWaiting_stopsTheLoop() {
    start(LoopTest::hang);
    loop.close();
    assertThat(loop.join(TIMEOUT)).isTrue();
    assertThat(loop.problem(Duration.ZERO)).as("as asked").isEmpty();
  }
}
