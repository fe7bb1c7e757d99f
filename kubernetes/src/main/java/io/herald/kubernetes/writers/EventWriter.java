package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.PacedRequests;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.api.Event;
import io.herald.model.meta.ObjectRef;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes events as {@code core/v1} objects, which every version of {@code kubectl describe}
 * shows. Events are informational, so they are dropped when the queue is full. Thread-safe.
 */
public final class EventWriter implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EventWriter.class);
  private static final int QUEUE_SIZE = 20_000;
  private static final int MAX_MESSAGE_LENGTH = 1000;
  private static final int MAX_NAME_LENGTH = 230;

  /**
   * How long each event is delayed, so that the more urgent write that it describes, such as a
   * Service's new address, reaches the server first.
   */
  private static final Duration DELAY = Duration.ofMillis(200);

  private final ApiConnection connection;
  private final ThreadPoolExecutor thread = Threads.pool("herald-events", 1, QUEUE_SIZE);
  private final AtomicBoolean warned = new AtomicBoolean();

  /**
   * The events that wait to be written, grouped by the kind and namespace of the object that they
   * are about. The groups take turns, so that one namespace cannot delay the events of others.
   */
  private final FairQueue<Runnable> waiting = new FairQueue<>(QUEUE_SIZE);

  /**
   * The recent events, for aggregation and rate limiting. Only the writer's thread uses this field
   * and the two below it.
   */
  private final EventSeries series = new EventSeries();

  private final PacedRequests requests = new PacedRequests();

  private long lastStamp;

  public EventWriter(ApiConnection connection) {
    this.connection = connection;
  }

  public void publish(Event event) {
    Instant when = Instant.now();
    long due = System.nanoTime() + DELAY.toNanos();
    String group = event.regarding().kind() + "/" + event.regarding().namespace();
    if (thread.isShutdown() || !waiting.offer(group, () -> write(event, when, due))) {
      warnDropped(event, "too many events are waiting, or Herald is shutting down");
      return;
    }
    try {
      thread.execute(() -> waiting.remove().run());
    } catch (RejectedExecutionException e) {
      warnDropped(event, "Herald is shutting down");
    }
  }

  /** Publishes one event and waits up to {@code timeout} for it to be written. */
  public static void publish(ApiConnection connection, Event event, Duration timeout) {
    EventWriter events = new EventWriter(connection);
    events.publish(event);
    events.close(timeout);
  }

  private void write(Event event, Instant when, long due) {
    long now = System.nanoTime();
    if (!series.admit(event, now)) {
      log.atDebug()
          .addKeyValue("event", event.reason())
          .addKeyValue("object", event.regarding())
          .log("dropped an event because of the rate limit");
      return;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(due - now);
      long begun = requests.next();
      try {
        Optional<EventSeries.Series> earlier = series.find(event, now);
        if (earlier.isEmpty() || !increment(event, earlier.get(), when)) {
          create(event, when);
        }
      } finally {
        requests.answered(begun);
      }
      warned.set(false);
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      warnDropped(
          event,
          problem.kind() == ApiProblem.Kind.FORBIDDEN
              ? problem.message() + "; grant create and patch on events to Herald's service account"
              : problem.message());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      log.atError().addKeyValue("event", event).setCause(e).log("publishing an event failed");
    }
  }

  private void warnDropped(Event event, String reason) {
    if (!warned.getAndSet(true)) {
      log.atWarn()
          .addKeyValue("event", event.reason())
          .addKeyValue("object", event.regarding())
          .addKeyValue("reason", reason)
          .log("dropped an event");
    }
  }

  private void create(Event event, Instant when) throws ApiException, InterruptedException {
    String name = name(event);
    JsonObject object = EventObject.of(event, namespace(event), name, shorten(event), when);
    try {
      Retries.send(
          connection,
          () ->
              connection.write(
                  "POST", path(event), object, ApiConnection.OBJECT, Timeouts.REQUEST));
    } catch (ApiException e) {
      // Ignore a conflict. The event's name is unique, so a conflict means that an earlier attempt
      // created the event and its response was lost.
      if (ApiProblem.of(e).kind() != ApiProblem.Kind.CONFLICT) {
        throw e;
      }
    }
    series.written(event, name, 1, System.nanoTime());
  }

  /** Increments the count of an earlier event. Returns false if that event no longer exists. */
  private boolean increment(Event event, EventSeries.Series earlier, Instant when)
      throws ApiException, InterruptedException {
    int count = earlier.count() + 1;
    JsonObject patch =
        object(field("count", count), field("lastTimestamp", EventObject.time(when)));
    try {
      String path = path(event) + "/" + earlier.name();
      Retries.send(
          connection,
          () ->
              connection.write("PATCH", path, patch, ApiConnection.MERGE_PATCH, Timeouts.REQUEST));
    } catch (ApiException e) {
      if (ApiProblem.of(e).kind() == ApiProblem.Kind.NOT_FOUND) {
        return false;
      }
      throw e;
    }
    series.written(event, earlier.name(), count, System.nanoTime());
    return true;
  }

  private static String shorten(Event event) {
    String message = event.message();
    return message.length() <= MAX_MESSAGE_LENGTH
        ? message
        : message.substring(0, MAX_MESSAGE_LENGTH) + "…";
  }

  private static String path(Event event) {
    return "/api/v1/namespaces/" + namespace(event) + "/events";
  }

  /**
   * Returns the namespace in which to store the event: that of the object that it is about, or
   * {@code default} for a cluster-scoped object such as a Node.
   */
  private static String namespace(Event event) {
    ObjectRef object = event.regarding();
    return object.namespace().isEmpty() ? "default" : object.namespace();
  }

  private String name(Event event) {
    String object = event.regarding().name();
    lastStamp = Math.max(lastStamp + 1, ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()));
    return object.substring(0, Math.min(object.length(), MAX_NAME_LENGTH))
        + "."
        + Long.toHexString(lastStamp);
  }

  /** Stops accepting events, and waits up to a second for the queued ones to be written. */
  @Override
  public void close() {
    close(Duration.ofSeconds(1));
  }

  /** Stops accepting events, and waits up to {@code timeout} for the queued ones to be written. */
  public void close(Duration timeout) {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException e) {
      thread.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
