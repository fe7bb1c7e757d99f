package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.EventStream;
import io.herald.kubernetes.client.KubernetesSettings.WatchSettings;
import io.herald.kubernetes.client.Timeouts;
import io.herald.kubernetes.client.WatchCall;
import io.herald.model.json.Json;
import io.herald.runtime.threads.BackOff;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Lists the objects of one kind and then watches them, on a thread of its own.
 *
 * <p>A broken watch resumes from the last resource version. The kind is listed again when that
 * version has expired (410), and after the server was unreachable, because a server that was
 * restored from a backup reuses versions. Failures are retried with backoff, and the wait ends
 * early when any request reaches the server again.
 *
 * <p>A watch on a half-open connection ends when an HTTP/2 ping is missed, when the idle timeout in
 * {@link WatchSettings} expires, or when other requests find the server unreachable.
 */
public final class ListWatch<T> implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ListWatch.class);

  /**
   * How long a watch without events must last to count as successful. One that ends sooner is
   * retried with backoff, because a proxy may be answering in place of the API server.
   */
  private static final Duration MIN_WATCH_DURATION = Duration.ofSeconds(1);

  /**
   * The number of consecutive 429 or 500 responses without Retry-After after which the kind is
   * listed again, instead of resuming the watch.
   */
  private static final int MAX_BUSY_RESPONSES = 10;

  /**
   * How long the watch's thread may be stuck or keep throwing exceptions before {@link #problem}
   * reports that. The time is longer than any single request, such as a page of a list, may take.
   */
  private static final Duration STALL_TIMEOUT = Timeouts.REQUEST.multipliedBy(2);

  private final ApiConnection connection;
  private final Kind<T> kind;
  private final Sink<T> sink;
  private final WatchSettings settings;
  private final FailureStreak streak = new FailureStreak();
  private final BackOff backOff;
  private final Loop loop;
  private final Semaphore wake = new Semaphore(0);
  private final Consumer<Boolean> reachabilityListener = this::onReachable;

  private volatile boolean closed;
  private volatile @Nullable WatchCall running;
  private volatile boolean answered;
  private volatile boolean outage;

  /**
   * The resource version from which the watch resumes, or null if the kind must be listed first.
   */
  private @Nullable String version;

  private int busyResponses;

  /** The reason why the server rejects the watch, or an empty string. */
  private volatile String lastFailure = "";

  private volatile boolean forbidden;

  /** Prepares the watch. After {@link #start}, it calls {@code sink} on the watch's own thread. */
  public ListWatch(ApiConnection connection, Kind<T> kind, Sink<T> sink, WatchSettings settings) {
    this.connection = connection;
    this.kind = kind;
    this.sink = sink;
    this.settings = settings;
    this.backOff = BackOff.withJitter(settings.minBackOff(), settings.maxBackOff());
    this.loop = new Loop("herald-watch-" + kind.name(), this::round);
  }

  public void start() {
    connection.reachability().onChange(reachabilityListener);
    loop.start();
  }

  private void round(Progress progress) throws InterruptedException {
    try {
      if (outage) {
        outage = false;
        version = null;
      }
      if (version == null || sink.needsList()) {
        list(progress);
        progress.recordSuccess();
      }
      watch(progress);
    } catch (ApiException e) {
      recover(ApiProblem.of(e));
    } catch (IOException e) {
      recover(ApiProblem.unreachable(e));
    } catch (RuntimeException | Error e) {
      // List the kind again in the next iteration, because the exception may have kept an event
      // from reaching the cache.
      version = null;
      throw e;
    }
  }

  private void list(Progress progress) throws ApiException {
    Sink.Listing<T> objects = sink.startList();
    String listed =
        connection.list(
            kind.path(),
            kind.query(),
            kind.selection(),
            object -> {
              // Report progress for each object. On a slow server, all pages together may take
              // longer than STALL_TIMEOUT, which must not count as a stuck thread.
              progress.markBusy();
              objects.add(kind.read().apply(object));
            },
            Timeouts.REQUEST);
    objects.complete();
    version = listed;
    resetFailures();
  }

  private void watch(Progress progress) throws ApiException, IOException, InterruptedException {
    Map<String, String> query = new HashMap<>(kind.query());
    query.put("watch", "true");
    query.put("allowWatchBookmarks", "true");
    query.put("resourceVersion", version == null ? "" : version);
    query.put("timeoutSeconds", Long.toString(serverTimeout().toSeconds()));
    WatchCall call = connection.watchCall(kind.path(), query, settings.idleTimeout());
    answered = false;
    running = call;
    if (closed) {
      return;
    }
    long start = System.nanoTime();
    boolean useful = false;
    Optional<ApiProblem> end = Optional.empty();
    try (EventStream events = connection.watch(call, kind.selection())) {
      answered = true;
      progress.markIdle();
      for (var event = events.next();
          end.isEmpty() && event.isPresent();
          event = end.isEmpty() ? events.next() : event) {
        progress.markBusy();
        end = handleEvent(event.get());
        useful |= end.isEmpty();
        progress.markIdle();
        progress.recordSuccess();
      }
    } finally {
      running = null;
      useful |= answered && System.nanoTime() - start >= MIN_WATCH_DURATION.toNanos();
      if (useful) {
        resetFailures();
        streak.end();
      }
    }
    if (end.isPresent()) {
      recover(end.get());
    } else if (!useful) {
      log.atDebug().addKeyValue("kind", kind.name()).log("the watch ended at once, without events");
      pause(backOff.next());
    }
  }

  /**
   * Returns the time after which the server is to end the watch. The configured time is shortened
   * by a random amount of up to 20%, so that the watches do not all reconnect at once.
   */
  private Duration serverTimeout() {
    long millis = settings.serverTimeout().toMillis();
    long spread = millis / 5;
    return Duration.ofMillis(millis - ThreadLocalRandom.current().nextLong(spread + 1));
  }

  /**
   * Passes a watch event to the sink and records its resource version. For an {@code ERROR} event,
   * with which the server ends the watch, returns the error instead.
   */
  private Optional<ApiProblem> handleEvent(EventStream.Event event) {
    JsonObject object = event.object();
    if (event.type().equals("ERROR")) {
      return Optional.of(ApiProblem.ofStatus(object));
    }
    switch (event.type()) {
      case "ADDED", "MODIFIED" -> sink.put(kind.read().apply(object));
      case "DELETED" -> sink.remove(kind.read().apply(object));
      default -> {} // A BOOKMARK event only advances the resource version.
    }
    String seen = Json.text(object, "metadata", "resourceVersion");
    if (!seen.isEmpty()) {
      version = seen;
    }
    return Optional.empty();
  }

  private void resetFailures() {
    backOff.reset();
    busyResponses = 0;
    lastFailure = "";
    forbidden = false;
  }

  private void recover(ApiProblem problem) throws InterruptedException {
    if (closed) {
      return;
    }
    Duration wait = backOff.next();
    switch (problem.kind()) {
      case EXPIRED -> {
        log.atDebug().addKeyValue("kind", kind.name()).log("the version is too old, listing again");
        version = null;
      }
      case UNREACHABLE ->
          // Log only at debug level, because the class Reachability warns of the outage once for
          // all watches.
          log.atDebug()
              .addKeyValue("kind", kind.name())
              .addKeyValue("reason", problem.message())
              .log("the watch ended");
      case BUSY -> {
        logFailure(problem);
        if (problem.retryAfter().isEmpty() && ++busyResponses >= MAX_BUSY_RESPONSES) {
          busyResponses = 0;
          version = null;
        }
      }
      case NOT_FOUND -> {
        version = null;
        if (kind.optional()) {
          sink.absent();
          streak.end();
          wait = settings.absentKindInterval();
        } else {
          logFailure(problem);
        }
      }
      default -> {
        logFailure(problem);
        version = null;
      }
    }
    awaitRetryAfter(problem.retryAfter().orElse(Duration.ZERO));
    pause(wait);
  }

  private void logFailure(ApiProblem problem) {
    forbidden = problem.kind() == ApiProblem.Kind.FORBIDDEN;
    String reason =
        problem.message()
            + (problem.kind() == ApiProblem.Kind.FORBIDDEN
                ? "; grant list and watch on " + kind.name() + " to Herald's service account"
                : "");
    streak.recordFailure("cannot watch " + kind.name() + ": " + reason, System.nanoTime());
    if (!reason.equals(lastFailure)) {
      lastFailure = reason;
      log.atLevel(problem.isTransient() ? Level.WARN : Level.ERROR)
          .addKeyValue("kind", kind.name())
          .addKeyValue("path", kind.path())
          .addKeyValue("reason", reason)
          .log("cannot watch; will keep trying");
    }
  }

  /**
   * Waits for the server's whole Retry-After time. Unlike the backoff, this wait does not end when
   * an unreachable server responds again.
   */
  private void awaitRetryAfter(Duration retryAfter) throws InterruptedException {
    long until = System.nanoTime() + retryAfter.toNanos();
    for (long left = retryAfter.toNanos(); left > 0 && !closed; left = until - System.nanoTime()) {
      pause(Duration.ofNanos(left));
    }
  }

  private void pause(Duration duration) throws InterruptedException {
    if (!closed && wake.tryAcquire(duration.toNanos(), TimeUnit.NANOSECONDS)) {
      wake.drainPermits();
    }
  }

  /**
   * Reacts when the API server becomes reachable or unreachable. It cancels the running watch
   * request if its connection may be dead, and ends the backoff when the server is back. Any thread
   * may call it.
   */
  private void onReachable(boolean reachable) {
    WatchCall call = running;
    boolean suspect = !(reachable && (answered || loop.isCurrent()));
    if (call != null && suspect) {
      call.cancel();
    }
    if (reachable) {
      wake.release();
    } else {
      outage = true;
    }
  }

  /**
   * Returns why this watch's thread has ended, is stuck or keeps failing, or an empty string if it
   * is healthy.
   */
  String problem() {
    return loop.problem(STALL_TIMEOUT);
  }

  /** Returns the name of the kind if the permission to read it is missing. */
  Optional<String> forbiddenKind() {
    return Optional.of(kind.name()).filter(unused -> forbidden);
  }

  /**
   * Returns why the server has refused this watch for a long time, unless a permission is missing.
   */
  Optional<String> lastingFailure(long now) {
    boolean watching = running != null && answered;
    return streak.lasting(now).filter(unused -> !forbidden && !watching);
  }

  String lastFailure() {
    return lastFailure.isEmpty() ? "" : "cannot watch " + kind.name() + ": " + lastFailure;
  }

  @Override
  public void close() {
    closed = true;
    connection.reachability().remove(reachabilityListener);
    onReachable(false);
    loop.close();
  }
}
