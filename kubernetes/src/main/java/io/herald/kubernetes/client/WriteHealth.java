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
 * Tracks whether the writes that allocation needs are slow or refused, and logs each change. The
 * Lease is written every few seconds, so the result is current without any probe. Thread-safe.
 */
public final class WriteHealth {
  private static final Logger log = LoggerFactory.getLogger(WriteHealth.class);

  /** Kubernetes' own objective is that 99% of writes take less. */
  static final Duration SLOW = Duration.ofSeconds(1);

  /** A single slow write may be due to a new connection or a pause of this process. */
  private static final int SLOW_WRITES_IN_A_ROW = 2;

  /** Refused writes are retried sooner, so an older refusal concerns a deleted object. */
  static final Duration MAX_AGE = Duration.ofSeconds(30);

  private static final int MAX_REFUSALS = 100;

  /** A request that writes. */
  @FunctionalInterface
  public interface Write<T, E extends Exception> {
    T send() throws ApiException, E;
  }

  private record Observed(WriteProblem problem, long nanos) {}

  private final LongSupplier nanoTime;
  private final BooleanSupplier reachable;

  /** The last refusal of each object, since a webhook may refuse only some. The newest is last. */
  private final Map<String, Observed> refusals = new LinkedHashMap<>();

  private @Nullable Observed lastSlow;
  private int slowWrites;
  private Optional<WriteProblem.Kind> logged = Optional.empty();

  WriteHealth(LongSupplier nanoTime, BooleanSupplier reachable) {
    this.nanoTime = nanoTime;
    this.reachable = reachable;
  }

  /** Sends a write of {@code object}, such as "Service default/web", and records the outcome. */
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
      // The connection is broken, which says nothing about writes.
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
    Optional<WriteProblem> now = problem();
    if (reachable.getAsBoolean() && !now.map(WriteProblem::kind).equals(logged)) {
      logged = now.map(WriteProblem::kind);
      now.ifPresentOrElse(
          problem -> log.warn("{}; {}", problem.message(), problem.fix()),
          () -> log.info("writes to the API server work normally again"));
    }
  }

  /** Returns the current problem. There is none while the server does not answer reads either. */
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
