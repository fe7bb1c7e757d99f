package io.herald.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.kubernetes.AllocatorAccess.Permission;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.json.Json;
import io.herald.model.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the speakers lack the permission to mark the pods of dead nodes as not ready,
 * before a node dies. It uses a temporary connection, so that a slow answer cannot disturb the
 * allocator's connection. Thread-safe.
 */
public final class MarkingPermission {
  private static final Logger log = LoggerFactory.getLogger(MarkingPermission.class);
  private static final Permission PATCH = new Permission("patch", "", "pods/status", "", "");
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /**
   * How long an answer is valid. It outlasts a failed check, but is shorter than the time that the
   * alert {@code HeraldCannotMarkPods} waits.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(3);

  /** The first minor version of Kubernetes with the admission policies that marking requires. */
  private static final int FIRST_MINOR_VERSION = 30;

  private record Answer(boolean missing, long askedAt) {}

  private final KubernetesSettings settings;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private long nextCheck;
  private volatile Optional<Answer> latest = Optional.empty();

  public MarkingPermission(KubernetesSettings settings) {
    this(settings, check -> Threads.start("herald-permission", check), System::nanoTime);
  }

  MarkingPermission(KubernetesSettings settings, Executor executor, LongSupplier nanoTime) {
    this.settings = settings;
    this.executor = executor;
    this.nanoTime = nanoTime;
    nextCheck = nanoTime.getAsLong();
  }

  /**
   * Returns whether the permission is missing on a Kubernetes that supports marking, or empty if
   * there is no recent answer. A call starts a check in the background if none has started in the
   * last minute, and does not wait for it.
   */
  public synchronized Optional<Boolean> isMissing() {
    long now = nanoTime.getAsLong();
    if (now - nextCheck >= 0) {
      nextCheck = now + INTERVAL.toNanos();
      executor.execute(
          () -> check().ifPresent(missing -> latest = Optional.of(new Answer(missing, now))));
    }
    return latest.filter(answer -> now - answer.askedAt() < MAX_AGE.toNanos()).map(Answer::missing);
  }

  private Optional<Boolean> check() {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      JsonObject review = PATCH.review(connection);
      if (!AllocatorAccess.isDenied(review)) {
        return Optional.of(false);
      }
      // An authorizer that has failed, such as a webhook, might have granted the permission.
      if (!Json.text(Json.child(review, "status"), "evaluationError").isEmpty()) {
        return Optional.empty();
      }
      JsonObject version = connection.get("/version", Map.of(), AllocatorAccess.TIMEOUT);
      // Some distributions append a plus sign to the minor version.
      int minor = Integer.parseInt(Json.text(version, "minor").replace("+", ""));
      return Optional.of(minor >= FIRST_MINOR_VERSION);
    } catch (IOException | ApiException | JsonParseException | NumberFormatException e) {
      log.atDebug().setCause(e).log("could not check the permission to mark pods");
      return Optional.empty();
    }
  }
}
