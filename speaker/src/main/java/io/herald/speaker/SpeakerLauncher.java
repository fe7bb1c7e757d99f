package io.herald.speaker;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.runtime.RuntimeKind;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.startup.DefaultTls;
import java.util.concurrent.CountDownLatch;

/**
 * Turns this process into a speaker. It is the entry point for the command {@code herald speaker}.
 */
public final class SpeakerLauncher {

  private SpeakerLauncher() {}

  /** Runs a {@link SpeakerProcess} until it ends by itself, or until SIGTERM or SIGINT. */
  public static void run(Settings settings) {
    DefaultTls.trustNobody();
    if (RuntimeKind.current() == RuntimeKind.NATIVE) {
      HeapTrimmer.start();
    }
    var process = new SpeakerProcess(settings);
    var ended = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process, ended), "sigterm"));
    try {
      process.run();
    } finally {
      ended.countDown();
    }
  }

  /**
   * Stops the speaker, and waits until it has shut down. This shutdown hook is meant for SIGTERM
   * and SIGINT. The JVM also runs it at a normal exit, where the speaker has already ended and it
   * does nothing.
   */
  private static void stop(SpeakerProcess process, CountDownLatch ended) {
    if (ended.getCount() == 0) {
      return;
    }
    process.stop("signal");
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // Exit with 0. After SIGTERM the JVM would exit with 143, which looks like a failure.
    Runtime.getRuntime().halt(ExitCode.OK.status());
  }
}
