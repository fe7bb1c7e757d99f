package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether the API server responds. The server counts as unreachable after two consecutive
 * requests without a response, and as reachable again after one response. Thread-safe; listeners
 * run on the thread of the request that caused the change.
 */
public final class Reachability {

  private static final Logger log = LoggerFactory.getLogger(Reachability.class);
  private static final int FAILURES_IN_A_ROW = 2;

  private final String server;
  private final List<Consumer<Boolean>> listeners = new CopyOnWriteArrayList<>();
  private boolean reachable = true;
  private int failures;
  private String lastFailure = "";
  private long lastSuccess = System.nanoTime();

  Reachability(String server) {
    this.server = server;
  }

  public void onChange(Consumer<Boolean> listener) {
    listeners.add(listener);
  }

  /**
   * Removes a listener. A watch must do so when it is closed, or the longer-lived connection would
   * keep the watch's cached objects in memory.
   */
  public void remove(Consumer<Boolean> listener) {
    listeners.remove(listener);
  }

  /**
   * Returns whether the API server counts as reachable, which it also does before the first
   * request.
   */
  public synchronized boolean isReachable() {
    return reachable;
  }

  public synchronized Duration timeSinceLastResponse() {
    return Duration.ofNanos(System.nanoTime() - lastSuccess);
  }

  public void succeeded() {
    Duration outage;
    synchronized (this) {
      outage = timeSinceLastResponse();
      lastSuccess = System.nanoTime();
      failures = 0;
      if (reachable) {
        return;
      }
      reachable = true;
    }
    log.atInfo()
        .addKeyValue("server", server)
        .addKeyValue("seconds", outage.toSeconds())
        .log("the Kubernetes API answers again");
    listeners.forEach(listener -> listener.accept(true));
  }

  /**
   * Returns whether the server is unreachable because its certificate is not signed by the known
   * CA.
   */
  public synchronized boolean isUntrusted() {
    return !reachable && lastFailure.equals(ApiProblem.UNKNOWN_AUTHORITY);
  }

  public void failed(String reason) {
    synchronized (this) {
      lastFailure = reason;
      if (!reachable || ++failures < FAILURES_IN_A_ROW) {
        return;
      }
      reachable = false;
    }
    log.atWarn()
        .addKeyValue("server", server)
        .addKeyValue("reason", reason)
        .log("the Kubernetes API does not answer; will keep trying");
    listeners.forEach(listener -> listener.accept(false));
  }
}
