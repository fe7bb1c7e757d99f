package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.actors.json.Json;
import io.herald.actors.watchdog.Loop;
import io.herald.actors.watchdog.Progress;
import io.herald.kubernetes.KubernetesSettings.WatchSettings;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.BackOff;
import io.herald.kubernetes.client.EventStream;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Lists one kind, then watches it for ever, on one thread.
 *
 * <p>A broken watch is resumed where it was. Everything is listed again when the server has
 * forgotten that version (410), and after an outage, since a server restored from a backup counts
 * its versions from an earlier one. Failures wait longer each time, with jitter, until any request
 * finds that the server answers again. A connection whose other end is gone is noticed by HTTP/2
 * pings, by the longest silence in {@link WatchSettings}, and when other requests find that the
 * server came or went.
 */
public final class ListWatch<T> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ListWatch.class);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

  /** A shorter watch without events counts as failed: some proxies answer for the server. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  /** After so many refusals in a row everything is listed again. */
  private static final int MAX_REFUSALS = 10;

  /** Longer than passing trouble, or any single step, lasts. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final ApiConnection connection;
  private final Kind<T> kind;
  private final Sink<T> sink;
  private final WatchSettings settings;
  private final BackOff backOff;
  private final Loop loop;
  private final Semaphore wake = new Semaphore(0);

  private volatile boolean closed;
  private volatile @Nullable Call running;
  private volatile boolean answered;
  private volatile boolean outage;

  /** Null when everything has to be listed. */
  private @Nullable String version;

  private int refusals;

  /** Why the server refuses the watch; empty when it does not. */
  private volatile String complaint = "";

  /**
   * Does not start yet.
   *
   * @param sink takes what the watch brings, on its thread
   */
  public ListWatch(ApiConnection connection, Kind<T> kind, Sink<T> sink, WatchSettings settings) {
    this.connection = connection;
    this.kind = kind;
    this.sink = sink;
    this.settings = settings;
    this.backOff = new BackOff(settings.firstBackOff(), settings.longestBackOff());
    this.loop = new Loop("herald-watch-" + kind.name(), this::round);
  }

  public void start() {
    connection.reachability().onChange(this::onReachable);
    loop.start();
  }

  private void round(Progress progress) throws InterruptedException {
    try {
      if (outage) {
        outage = false;
        version = null;
      }
      if (version == null) {
        list();
        progress.succeeds();
      }
      watch(progress);
    } catch (ApiException e) {
      recover(ApiProblem.of(e));
    } catch (IOException e) {
      recover(ApiProblem.unreachable(e));
    } catch (RuntimeException | Error e) {
      // Nobody knows how far it got.
      version = null;
      throw e;
    }
  }

  private void list() throws ApiException {
    List<T> objects = new ArrayList<>();
    String listed =
        connection.list(
            kind.path(),
            kind.query(),
            kind.selection(),
            object -> objects.add(kind.read().apply(object)),
            PAGE_TIMEOUT);
    sink.replaceAll(objects);
    version = listed;
    settle();
  }

  private void watch(Progress progress) throws ApiException, IOException, InterruptedException {
    Map<String, String> query = new HashMap<>(kind.query());
    query.put("watch", "true");
    query.put("allowWatchBookmarks", "true");
    query.put("resourceVersion", version == null ? "" : version);
    query.put("timeoutSeconds", Long.toString(serverTimeout().toSeconds()));
    Call call = connection.watchCall(kind.path(), query, settings.silence());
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
      progress.waits();
      for (var event = events.next();
          end.isEmpty() && event.isPresent();
          event = end.isEmpty() ? events.next() : event) {
        progress.begins();
        end = take(event.get());
        useful |= end.isEmpty();
        progress.waits();
        progress.succeeds();
      }
    } finally {
      running = null;
      useful |= answered && System.nanoTime() - start >= SHORT.toNanos();
      if (useful) {
        settle();
      }
    }
    if (end.isPresent()) {
      recover(end.get());
    } else if (!useful) {
      LOG.atDebug().addKeyValue("kind", kind.name()).log("the watch ended at once, without events");
      pause(backOff.next());
    }
  }

  /** Spreads the ends of watches, so that they do not all reconnect at once. */
  private Duration serverTimeout() {
    long millis = settings.serverTimeout().toMillis();
    long spread = millis / 5;
    return Duration.ofMillis(millis - ThreadLocalRandom.current().nextLong(spread + 1));
  }

  /** Returns why the server ended the watch, if it did. */
  private Optional<ApiProblem> take(EventStream.Event event) {
    JsonObject object = event.object();
    if (event.type().equals("ERROR")) {
      return Optional.of(ApiProblem.ofStatus(object));
    }
    switch (event.type()) {
      case "ADDED", "MODIFIED" -> sink.put(kind.read().apply(object));
      case "DELETED" -> sink.remove(kind.read().apply(object));
      default -> {} // A bookmark only has a new version.
    }
    String seen = Json.text(Json.child(object, "metadata"), "resourceVersion");
    if (!seen.isEmpty()) {
      version = seen;
    }
    return Optional.empty();
  }

  private void settle() {
    backOff.reset();
    refusals = 0;
    complaint = "";
  }

  private void recover(ApiProblem problem) throws InterruptedException {
    if (closed) {
      return;
    }
    Duration wait = backOff.next();
    switch (problem.kind()) {
      case EXPIRED -> {
        LOG.atDebug().addKeyValue("kind", kind.name()).log("the version is too old, listing again");
        version = null;
      }
      case UNREACHABLE ->
          // Reachability says so once for all watches.
          LOG.atDebug()
              .addKeyValue("kind", kind.name())
              .addKeyValue("reason", problem.message())
              .log("the watch ended");
      case BUSY -> {
        complain(problem);
        if (problem.retryAfter().isEmpty() && ++refusals >= MAX_REFUSALS) {
          refusals = 0;
          version = null;
        }
      }
      case NOT_FOUND -> {
        version = null;
        if (kind.optional()) {
          sink.absent();
          wait = settings.absentKindInterval();
        } else {
          complain(problem);
        }
      }
      default -> {
        complain(problem);
        version = null;
      }
    }
    rest(problem.retryAfter().orElse(Duration.ZERO));
    pause(wait);
  }

  private void complain(ApiProblem problem) {
    String reason =
        problem.message()
            + (problem.kind() == ApiProblem.Kind.FORBIDDEN
                ? "; grant list and watch on " + kind.name() + " to Herald's service account"
                : "");
    if (!reason.equals(complaint)) {
      complaint = reason;
      LOG.atLevel(problem.isPassing() ? Level.WARN : Level.ERROR)
          .addKeyValue("kind", kind.name())
          .addKeyValue("path", kind.path())
          .addKeyValue("reason", reason)
          .log("cannot watch; will keep trying");
    }
  }

  /** Waits as long as the server asks, even if it is reachable again. */
  private void rest(Duration asked) throws InterruptedException {
    long until = System.nanoTime() + asked.toNanos();
    for (long left = asked.toNanos(); left > 0 && !closed; left = until - System.nanoTime()) {
      pause(Duration.ofNanos(left));
    }
  }

  private void pause(Duration duration) throws InterruptedException {
    if (!closed && wake.tryAcquire(duration.toNanos(), TimeUnit.NANOSECONDS)) {
      wake.drainPermits();
    }
  }

  /**
   * The server answers again, or no longer. Its old connection can no longer be trusted, and a wait
   * for its return is over. Thread-safe.
   */
  private void onReachable(boolean reachable) {
    Call call = running;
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

  /** Why this watch cannot go on; empty when it can. */
  String problem() {
    return loop.problem(STALL_TIMEOUT);
  }

  String complaint() {
    return complaint.isEmpty() ? "" : "cannot watch " + kind.name() + ": " + complaint;
  }

  @Override
  public void close() {
    closed = true;
    onReachable(false);
    loop.close();
  }
}
