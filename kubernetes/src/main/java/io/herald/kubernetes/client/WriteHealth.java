package io.herald.kubernetes.client;

import io.herald.model.api.WriteProblem;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether writes of the Lease and of Service statuses are slow or refused, and logs when
 * that changes. No test writes are needed to keep the result current, because the Lease is renewed
 * every few seconds. Thread-safe.
 */
public final class WriteHealth {
  private static final Logger log = LoggerFactory.getLogger(WriteHealth.class);

  /**
   * The latency from which a write counts as slow. Kubernetes' own service level objective is that
   * 99% of writes take less than this.
   */
  static final Duration SLOW = Duration.ofSeconds(1);

  /**
   * The number of consecutive slow writes from which a problem is reported. A single slow write may
   * be due to a new connection or a pause of this process.
   */
  private static final int SLOW_WRITES_IN_A_ROW = 2;

  /**
   * How long a refused or slow write is reported as a problem. Refused writes are retried within
   * this time, so an older refusal concerns an object that has since been deleted.
   */
  static final Duration MAX_AGE = Duration.ofSeconds(30);

  private static final int MAX_REFUSALS = 100;

  @FunctionalInterface
  public interface Write<T, E extends Exception> {
    T send() throws ApiException, E;
  }

  private record Observed(WriteProblem problem, long nanos) {}

  private final LongSupplier nanoTime;
  private final BooleanSupplier reachable;

  /**
   * The refusal of each object whose last write was refused, with the newest last. They are kept by
   * object because an admission webhook may refuse some objects while writes of others succeed.
   */
  private final Map<String, Observed> refusals = new LinkedHashMap<>();

  private @Nullable Observed lastSlow;
  private int slowWrites;
  private Optional<WriteProblem.Kind> logged = Optional.empty();

  WriteHealth(LongSupplier nanoTime, BooleanSupplier reachable) {
    this.nanoTime = nanoTime;
    this.reachable = reachable;
  }

  /**
   * Sends a write, and records how long it took and whether it was refused.
   *
   * @param object names the written object in messages, such as "Service default/web"
   */
  public <T, E extends Exception> T track(String object, Write<T, E> write) throws ApiException, E {
    long begun = nanoTime.getAsLong();
    try {
      T result = write.send();
      record(object, begun, null);
      return result;
    } catch (ApiException e) {
      record(object, begun, ApiProblem.of(e));
      throw e;
    }
  }

  private synchronized void record(String object, long begun, @Nullable ApiProblem failure) {
    long now = nanoTime.getAsLong();
    boolean slow = now - begun >= SLOW.toNanos();
    boolean unanswered = failure != null && failure.kind() == ApiProblem.Kind.UNREACHABLE;
    if (unanswered && !slow) {
      // Ignore a write that failed quickly without a response. It shows a broken connection, not
      // that the server is slow or refuses writes.
      return;
    }
    refusals.remove(object);
    if (failure != null && isRefusal(failure)) {
      refusals.put(object, observed(WriteProblem.Kind.REFUSED, object + ": " + failure.message()));
      if (refusals.size() > MAX_REFUSALS) {
        refusals.remove(refusals.keySet().iterator().next());
      }
    }
    slowWrites = slow ? slowWrites + 1 : 0;
    String took = String.format(Locale.ROOT, "%s took %.1f s", object, (now - begun) / 1e9);
    lastSlow =
        slowWrites < SLOW_WRITES_IN_A_ROW
            ? null
            : observed(
                WriteProblem.Kind.SLOW, failure == null ? took : took + ": " + failure.message());
    logChange();
  }

  private static boolean isRefusal(ApiProblem failure) {
    return switch (failure.kind()) {
      case BUSY, FORBIDDEN, REFUSED -> true;
      case UNREACHABLE, NOT_FOUND, CONFLICT, EXPIRED -> false;
    };
  }

  private Observed observed(WriteProblem.Kind kind, String detail) {
    return new Observed(new WriteProblem(kind, detail), nanoTime.getAsLong());
  }

  private void logChange() {
    Optional<WriteProblem> current = problem();
    if (reachable.getAsBoolean() && !current.map(WriteProblem::kind).equals(logged)) {
      logged = current.map(WriteProblem::kind);
      current.ifPresentOrElse(
          problem -> log.warn("{}; {}", problem.message(), problem.fix()),
          () -> log.info("writes to the API server work normally again"));
    }
  }

  /**
   * Returns the latest refusal of a write, or else the latest slow write, if it occurred within
   * {@code WriteHealth.MAX_AGE}. Returns empty while the API server is unreachable, because that is
   * not a problem of writes alone.
   */
  public synchronized Optional<WriteProblem> problem() {
    long now = nanoTime.getAsLong();
    return refusals.values().stream()
        .reduce((older, newer) -> newer)
        .filter(refusal -> now - refusal.nanos() < MAX_AGE.toNanos())
        .or(() -> Optional.ofNullable(lastSlow).filter(s -> now - s.nanos() < MAX_AGE.toNanos()))
        .filter(observed -> reachable.getAsBoolean())
        .map(Observed::problem);
  }
}
