package io.herald.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.kubernetes.AllocatorAccess.Permission;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.json.Json;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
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

  /**
   * How long an answer is valid. It outlasts a failed check, but is shorter than the time that the
   * alert {@code HeraldCannotMarkPods} waits.
   */
  private static final Duration MAX_AGE = Duration.ofMinutes(3);

  private final KubernetesSettings settings;
  private final PolledValue<Boolean> missing;

  public MarkingPermission(KubernetesSettings settings) {
    this(settings, check -> Threads.start("herald-permission", check), System::nanoTime);
  }

  MarkingPermission(KubernetesSettings settings, Executor executor, LongSupplier nanoTime) {
    this.settings = settings;
    missing = new PolledValue<>(this::check, MAX_AGE, executor, nanoTime);
  }

  /**
   * Returns whether the permission is missing, or empty if there is no recent answer. A call starts
   * a check in the background if none has started in the last minute, and does not wait for it.
   */
  public Optional<Boolean> isMissing() {
    return missing.get();
  }

  private Optional<Boolean> check() {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      JsonObject review = PATCH.review(connection);
      if (!AllocatorAccess.isDenied(review)) {
        return Optional.of(false);
      }
      // An authorizer that has failed, such as a webhook, might have granted the permission.
      if (!Json.text(review, "status", "evaluationError").isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(true);
    } catch (IOException | ApiException | JsonParseException e) {
      log.atDebug().setCause(e).log("could not check the permission to mark pods");
      return Optional.empty();
    }
  }
}
