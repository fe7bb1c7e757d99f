package io.herald.kubernetes.writers;

import com.google.gson.JsonObject;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.FencedWrites;
import io.herald.kubernetes.client.Selection;
import io.herald.kubernetes.client.Timeouts;
import io.herald.kubernetes.writers.ConfigurationStates.Change;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.config.ConfigurationProblem;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the result of validating the configuration: in MetalLB's ConfigurationState objects,
 * and as status conditions on the custom resources that have problems. A changed {@link
 * ConfigurationReport} is written at once. An unchanged one is compared with the objects on the
 * server at most once per {@code ConfigurationStateWriter.RESYNC_INTERVAL}, which repairs objects
 * that were deleted or edited. Thread-safe.
 */
public final class ConfigurationStateWriter implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ConfigurationStateWriter.class);
  private static final Selection NAME_AND_STATUS = Selection.of("metadata name", "status");

  /**
   * How long the objects on the server are assumed to be unchanged after they were written. Until
   * then, reporting the same result again causes no requests.
   */
  static final Duration RESYNC_INTERVAL = Duration.ofMinutes(1);

  private final ApiConnection connection;
  private final String namespace;
  private final String node;
  private final FencedWrites fencedWrites;
  private final WriterLoop loop =
      new WriterLoop(
          "herald-config-state", Duration.ZERO, this::write, ConfigurationStateWriter::logFailure);

  private volatile boolean allocatorNodePending;
  private volatile @Nullable ConfigurationReport latest;
  private volatile @Nullable Written lastWritten;

  /**
   * The kinds of custom resources that may carry conditions written by Herald. At first these are
   * all kinds, because a previous allocator may have left conditions on any of them.
   */
  private Set<ResourceKind> withConditions = EnumSet.allOf(ResourceKind.class);

  private boolean conditionsForbidden;

  private record Written(ConfigurationReport report, long nanos) {}

  public ConfigurationStateWriter(
      ApiConnection connection, String namespace, String node, Fence fence) {
    this.connection = connection;
    this.namespace = namespace;
    this.node = node;
    this.fencedWrites = new FencedWrites(connection, fence);
  }

  /**
   * Returns whether any ConfigurationState object exists, or false if the request fails. The
   * objects are deleted together with Herald's CRDs, so if a previous allocator's objects are gone,
   * the CRDs were deleted in the meantime. Blocks.
   */
  public boolean anyStateExists() {
    try {
      return !list(path()).isEmpty();
    } catch (ApiException e) {
      log.atDebug()
          .addKeyValue("reason", ApiProblem.of(e).message())
          .log("cannot list ConfigurationStates");
      return false;
    }
  }

  /**
   * Schedules a write that names this node as the allocator's node in the ConfigurationState {@code
   * controller}, and returns at once.
   */
  public void recordAllocatorNode() {
    allocatorNodePending = true;
    loop.wake();
  }

  public void report(ConfigurationReport report) {
    latest = report;
    if (!isWritten(report)) {
      loop.wake();
    }
  }

  private boolean isWritten(ConfigurationReport report) {
    Written last = lastWritten;
    return last != null
        && last.report().equals(report)
        && System.nanoTime() - last.nanos() < RESYNC_INTERVAL.toNanos();
  }

  private void write() throws ApiException, FenceClosedException, InterruptedException {
    if (allocatorNodePending) {
      var change = ConfigurationStates.initialChange(node, list(path()), Instant.now());
      if (change.isPresent()) {
        send(change.get());
      }
      allocatorNodePending = false;
    }
    ConfigurationReport report = latest;
    if (report == null || isWritten(report)) {
      return;
    }
    for (Change change :
        ConfigurationStates.changes(report, namespace, node, list(path()), Instant.now())) {
      if (loop.isClosed()) {
        return;
      }
      send(change);
    }
    writeConditions(ObjectConditions.byObject(report.problems(), namespace));
    lastWritten = new Written(report, System.nanoTime());
  }

  /**
   * Updates the status conditions of custom resources to match {@code problems}, which are grouped
   * by kind and object name. Only kinds that have or recently had a problem are listed, so a valid
   * configuration causes no requests after the first time.
   */
  private void writeConditions(Map<ResourceKind, Map<String, List<ConfigurationProblem>>> problems)
      throws ApiException, FenceClosedException, InterruptedException {
    Set<ResourceKind> kinds = EnumSet.noneOf(ResourceKind.class);
    kinds.addAll(withConditions);
    kinds.addAll(problems.keySet());
    try {
      for (ResourceKind kind : kinds) {
        var objects = ApiProblem.ifFound(() -> list(kind.path(namespace))).orElse(List.of());
        var found = problems.getOrDefault(kind, Map.of());
        for (ObjectConditions.Patch patch :
            ObjectConditions.patches(found, objects, Instant.now())) {
          if (loop.isClosed()) {
            return;
          }
          writeConditions(kind, patch);
        }
      }
    } catch (ApiException e) {
      if (ApiProblem.of(e).kind() != ApiProblem.Kind.FORBIDDEN) {
        throw e;
      }
      logForbidden(ApiProblem.of(e));
    }
    withConditions = problems.keySet();
  }

  /**
   * Patches the status conditions of one custom resource. The API server validates the whole object
   * on a status update, so it may reject the patch if the object is older than a validation rule of
   * its CRD. That is logged, and does not keep other objects from being written.
   */
  private void writeConditions(ResourceKind kind, ObjectConditions.Patch patch)
      throws ApiException, FenceClosedException, InterruptedException {
    String object = kind.kind() + " " + namespace + "/" + patch.name();
    loop.unlessRefused(
        object,
        () -> fencedWrites.patchStatus(kind.path(namespace) + "/" + patch.name(), patch.patch()),
        problem ->
            log.atWarn()
                .addKeyValue("object", object)
                .addKeyValue("reason", problem.message())
                .log("the API server rejected the condition that shows this object's problems"));
  }

  /**
   * Warns once that Herald may not write the conditions of custom resources. This does not count as
   * a failure to retry, because events and ConfigurationState objects show the same configuration
   * problems.
   */
  private void logForbidden(ApiProblem problem) {
    if (!conditionsForbidden) {
      conditionsForbidden = true;
      log.atWarn()
          .addKeyValue("reason", problem.message())
          .log("the conditions of custom resources cannot be written: grant patch on their status");
    }
  }

  private List<JsonObject> list(String path) throws ApiException {
    List<JsonObject> objects = new ArrayList<>();
    connection.list(path, Map.of(), NAME_AND_STATUS, objects::add, Timeouts.REQUEST);
    return objects;
  }

  private void send(Change change) throws ApiException, FenceClosedException {
    String path = path() + "/" + change.name();
    if (change instanceof Change.Create create) {
      fencedWrites.send("POST", path(), create.object(), ApiConnection.OBJECT);
      fencedWrites.patchStatus(path, create.patch());
    } else if (change instanceof Change.Patch patch) {
      fencedWrites.patchStatus(path, patch.patch());
    } else {
      fencedWrites.delete(path);
    }
  }

  private String path() {
    return "/apis/metallb.io/v1beta1/namespaces/" + namespace + "/configurationstates";
  }

  private static void logFailure(ApiProblem problem) {
    if (problem.kind() == ApiProblem.Kind.NOT_FOUND) {
      log.debug("the server does not know ConfigurationStates");
      return;
    }
    log.atWarn()
        .addKeyValue("reason", problem.message())
        .log(
            "the ConfigurationState objects cannot be written{}",
            problem.kind() == ApiProblem.Kind.FORBIDDEN
                ? ": grant list, create and delete on configurationstates and patch on"
                    + " configurationstates/status"
                : "");
  }

  /** Stops writing, and waits briefly for a request in flight. */
  @Override
  public void close() {
    loop.close();
  }
}
