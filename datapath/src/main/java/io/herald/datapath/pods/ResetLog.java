package io.herald.datapath.pods;

import io.herald.datapath.pods.ledger.Reset;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs whose connections are reset, and why. The number of lines is limited, because a dead node
 * can have pods of thousands of Services. Not thread-safe; times are those of {@link
 * System#nanoTime}.
 */
final class ResetLog {
  private static final Logger log = LoggerFactory.getLogger(ResetLog.class);

  private static final int MAX_LINES = 50;
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private long periodBeganAt;
  private int lines;
  private long omittedConnections;

  void record(Reset reset, int connections, long now) {
    endPeriodIfDue(now);
    if (lines == 0) {
      periodBeganAt = now;
    }
    if (lines == MAX_LINES) {
      omittedConnections += connections;
      return;
    }
    lines++;
    log.atInfo()
        .addKeyValue("pod", reset.pod().pod())
        .addKeyValue("address", reset.pod().address())
        .addKeyValue("connections", connections)
        .addKeyValue("evidence", reset.evidence().description())
        .log("reset connections to a pod");
  }

  /** Once a period is over, logs the number of connections that it had no lines left for. */
  void endPeriodIfDue(long now) {
    if (lines == 0 || now - periodBeganAt < PERIOD.toNanos()) {
      return;
    }
    if (omittedConnections > 0) {
      log.atInfo()
          .addKeyValue("connections", omittedConnections)
          .log("reset further connections in the last minute, too many to name their pods");
    }
    lines = 0;
    omittedConnections = 0;
  }
}
