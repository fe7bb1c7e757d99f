package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.report.StatusReports;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.plan.PlacementStart;
import io.herald.runtime.threads.CpuThrottle;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the {@link AllocatorCore} runs its next allocation pass, and sets the actor's
 * timers.
 *
 * <p>A pass normally follows a change at once. When changes keep coming, passes pause so that they
 * use at most a fifth of a CPU core ({@link CpuThrottle}), and for up to a second while many
 * statuses wait to be written ({@link WriteBacklog}). A periodic pass runs once per {@link
 * #RESYNC_INTERVAL}. Some of them are held against a full pass.
 */
final class PassSchedule {

  /**
   * The delay of an allocation pass that is not urgent. When a node dies, for example, the reports
   * of thousands of takeovers are then handled in one pass, which does not slow the takeovers down.
   */
  private static final Duration PASS_DELAY = Duration.ofSeconds(1);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** The interval of periodic allocation passes, which end quarantines and retry failed writes. */
  private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(5);

  /**
   * The pause after a check against a full pass is this many times its CPU time, so that checks use
   * a thousandth of a core in a cluster of any size.
   */
  private static final int CHECK_PAUSE_RATIO = 1000;

  private static final Duration FIRST_CHECK = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(PassSchedule.class);

  /** The timer messages of the {@link AllocatorCore}. Each names the work that is due. */
  enum Due implements AllocatorCommand {
    REQUESTED_PASS,
    PERIODIC_PASS,
    /** The wait for further speakers' reports is over, so the allocator makes its first plan. */
    FIRST_PLACEMENT,
    /**
     * A timer message to request an allocation pass that was not urgent, and was therefore put off
     * for {@link PassSchedule#PASS_DELAY}.
     */
    DELAYED_REQUEST,
    /**
     * A timer message to check whether a quarantined address that a Service waits for needs another
     * probe.
     */
    PROBES,
    /**
     * A timer message to retry an update of the status objects, such as ServiceL2Status, that the
     * rate limit held back.
     */
    REPORT
  }

  private enum State {
    IDLE,
    PASS_REQUESTED
  }

  private final Inbox<AllocatorCommand> inbox;
  private final LongSupplier cpuTime;
  private final WriteBacklog backlog;
  private final CpuThrottle throttle;
  private final PassCheck check;
  private long nextCheck;
  private State state = State.IDLE;

  PassSchedule(
      Inbox<AllocatorCommand> inbox, LongSupplier cpuTime, WriteBacklog backlog, PassCheck check) {
    this.check = check;
    this.inbox = inbox;
    this.cpuTime = cpuTime;
    this.backlog = backlog;
    throttle = new CpuThrottle(inbox.nanoTime());
    nextCheck = inbox.nanoTime() + FIRST_CHECK.toNanos();
    inbox.startPeriodicTimer(Due.PERIODIC_PASS, RESYNC_INTERVAL, RESYNC_INTERVAL);
  }

  /**
   * Schedules an allocation pass behind the messages that are in the actor's mailbox already, so
   * that a burst of changes causes only one pass.
   */
  void request() {
    if (state == State.PASS_REQUESTED) {
      return;
    }
    state = State.PASS_REQUESTED;
    Duration pause = backlog.delay(throttle.requiredPause(inbox.nanoTime()));
    if (pause.isZero()) {
      inbox.post(Due.REQUESTED_PASS);
    } else {
      inbox.startSingleTimer(Due.REQUESTED_PASS, pause);
    }
  }

  /**
   * Runs the allocation pass that {@link #request} has scheduled, and records its CPU time, which
   * determines how long the next pass must wait. Periodic passes are not counted, because in a very
   * large cluster they alone would use all the CPU time that passes are allowed.
   */
  void runRequested(Runnable pass) {
    state = State.IDLE;
    long begun = inbox.nanoTime();
    long cpu = cpuTime.getAsLong();
    pass.run();
    throttle.recordPass(begun, cpuTime.getAsLong() - cpu, inbox.nanoTime());
  }

  /** Runs a periodic allocation pass, with a check if one is due. */
  void runPeriodic(Runnable pass) {
    check.setDue(inbox.nanoTime() - nextCheck >= 0);
    long cpu = cpuTime.getAsLong();
    pass.run();
    if (check.isDue()) {
      nextCheck = inbox.nanoTime() + (cpuTime.getAsLong() - cpu) * CHECK_PAUSE_RATIO;
      check.setDue(false);
    }
  }

  /** Returns a check that logs an example of each difference. */
  static PassCheck loggingCheck() {
    return new PassCheck(
        example ->
            log.atWarn()
                .addKeyValue("example", example)
                .log("a full pass has corrected a small one; please report this as a bug"));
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
    if (!inbox.isTimerActive(due)) {
      inbox.startSingleTimer(due, delay);
    }
  }
}
