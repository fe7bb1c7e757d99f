package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.TimerScheduler;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.plan.PlacementStart;
import io.herald.allocator.report.StatusReports;
import io.herald.model.threads.CpuThrottle;
import java.time.Duration;

/** Decides when the next pass of an {@link AllocatorActor} runs, and sets its timers. */
final class PassSchedule {

  /**
   * The delay of a pass that is not urgent. Thousands of takeovers, for example, are then handled
   * in one pass that does not slow them down.
   */
  private static final Duration PASS_DELAY = Duration.ofSeconds(1);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** The interval of periodic passes, which end quarantines and retry failed writes. */
  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(5);

  /** What the term has to do now. */
  enum Due implements AllocatorCommand {
    REQUESTED_PASS,
    PERIODIC_PASS,
    /** The first plan no longer waits for further speakers. */
    FIRST_PLACEMENT,
    /** A pass that was not urgent is to be requested. */
    DELAYED_REQUEST,
    /** Quarantined addresses that Services wait for may have to be probed. */
    PROBES,
    /** A status report was delayed by the rate limit. */
    REPORT
  }

  private enum State {
    IDLE,
    PASS_REQUESTED
  }

  private final ActorRef<AllocatorCommand> term;
  private final TimerScheduler<AllocatorCommand> timers;
  private final WriteBacklog backlog;
  private final CpuThrottle throttle = new CpuThrottle(System.nanoTime());
  private State state = State.IDLE;

  PassSchedule(
      ActorRef<AllocatorCommand> term,
      TimerScheduler<AllocatorCommand> timers,
      WriteBacklog backlog) {
    this.term = term;
    this.timers = timers;
    this.backlog = backlog;
    timers.startTimerWithFixedDelay(Due.PERIODIC_PASS, RESYNC_INTERVAL);
  }

  /** Schedules a pass after the queued messages, so that a burst of changes causes one pass. */
  void request() {
    if (state == State.PASS_REQUESTED) {
      return;
    }
    state = State.PASS_REQUESTED;
    Duration pause = backlog.delay(throttle.requiredPause(System.nanoTime()));
    if (pause.isZero()) {
      term.tell(Due.REQUESTED_PASS);
    } else {
      timers.startSingleTimer(Due.REQUESTED_PASS, pause);
    }
  }

  /**
   * Runs the requested pass and counts its CPU time. Periodic passes are not counted: where a pass
   * takes a second, they would leave no budget for any other.
   */
  void runRequested(Runnable pass) {
    state = State.IDLE;
    long begun = System.nanoTime();
    long cpu = CpuThrottle.cpuTime();
    pass.run();
    throttle.recordPass(begun, CpuThrottle.cpuTime() - cpu, System.nanoTime());
  }

  void requestLater() {
    startUnlessActive(Due.DELAYED_REQUEST, PASS_DELAY);
  }

  void probeLater() {
    startUnlessActive(Due.PROBES, PROBE_INTERVAL);
  }

  void awaitFurtherSpeakers() {
    startUnlessActive(Due.FIRST_PLACEMENT, PlacementStart.WAIT);
  }

  void reportLater() {
    startUnlessActive(Due.REPORT, StatusReports.INTERVAL);
  }

  private void startUnlessActive(Due due, Duration delay) {
    if (!timers.isTimerActive(due)) {
      timers.startSingleTimer(due, delay);
    }
  }
}
