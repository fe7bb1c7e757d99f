package io.herald.kubernetes.writers;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.FencedWrites;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.watch.Kind;
import io.herald.kubernetes.watch.ListWatch;
import io.herald.model.api.BgpAnnouncement;
import io.herald.model.api.L2Announcement;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.snapshot.ServiceKey;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ServiceL2Status and ServiceBGPStatus objects, and the status of IPAddressPools, in line
 * with the allocator's latest {@link StatusReport}. It watches these objects, so it also repairs
 * those that another client edits or deletes. Thread-safe.
 */
public final class ReportWriter implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ReportWriter.class);

  /**
   * How long to wait after a change before writing, so that several changes in quick succession are
   * written together.
   */
  private static final Duration DEBOUNCE = Duration.ofMillis(200);

  private static final String GROUP = "/apis/metallb.io/v1beta1/namespaces/";

  private final String namespace;
  private final FencedWrites fencedWrites;
  private final WriterLoop loop =
      new WriterLoop("herald-report", DEBOUNCE, this::write, ReportWriter::logFailure);

  private final List<Statuses<?>> statuses =
      List.of(
          new Statuses<>(
              ServiceStatusKind.L2,
              new ObjectCache<>(loop::wake),
              StatusReport::announcements,
              new ServiceStatusBacklog<L2Announcement>(ServiceStatus::of)),
          new Statuses<>(
              ServiceStatusKind.BGP,
              new ObjectCache<>(loop::wake),
              StatusReport::bgpAnnouncements,
              new ServiceStatusBacklog<BgpAnnouncement>(ServiceStatus::of)));
  private final ObjectCache<PoolStatus> pools = new ObjectCache<>(loop::wake);
  private final List<ListWatch<?>> watches = new ArrayList<>();
  private volatile @Nullable StatusReport latestReport;

  private record Statuses<A>(
      ServiceStatusKind kind,
      ObjectCache<ServiceStatusObject> objects,
      Function<StatusReport, Map<ServiceKey, Set<A>>> wanted,
      ServiceStatusBacklog<A> backlog) {
    List<ServiceStatusChange> changes(StatusReport report) {
      return objects.all().map(all -> backlog.changes(wanted.apply(report), all)).orElse(List.of());
    }
  }

  public ReportWriter(ApiConnection connection, KubernetesSettings settings, Fence fence) {
    this.namespace = settings.namespace();
    this.fencedWrites = new FencedWrites(connection, fence);
    watches.add(watch(connection, settings, "ipaddresspools", PoolStatusObject::read, pools));
    for (Statuses<?> each : statuses) {
      watches.add(
          watch(
              connection,
              settings,
              each.kind().plural(),
              object -> ServiceStatusObject.read(each.kind(), object),
              each.objects()));
    }
  }

  private static <V> ListWatch<?> watch(
      ApiConnection connection,
      KubernetesSettings settings,
      String plural,
      Function<JsonObject, V> read,
      ObjectCache<V> objects) {
    var kind = Kind.status(settings.namespace(), plural, read);
    return new ListWatch<>(connection, kind, objects, settings.watch());
  }

  /**
   * Sets the desired state of the status objects, and returns at once; they are written in the
   * background. The first call starts the watches on those objects.
   */
  public synchronized void report(StatusReport report) {
    if (loop.isClosed()) {
      return;
    }
    if (latestReport == null) {
      watches.forEach(ListWatch::start);
    }
    latestReport = report;
    loop.wake();
  }

  private void write() throws ApiException, FenceClosedException, InterruptedException {
    StatusReport report = latestReport;
    if (report == null) {
      return;
    }
    writePools(report.pools());
    for (Statuses<?> each : statuses) {
      writeStatuses(each, report);
    }
  }

  private void writeStatuses(Statuses<?> statuses, StatusReport report)
      throws ApiException, FenceClosedException, InterruptedException {
    for (ServiceStatusChange change : statuses.changes(report)) {
      if (latestReport != report || loop.isClosed()) {
        return;
      }
      unlessRefused(Map.entry(statuses.kind(), change), () -> write(statuses, change));
    }
  }

  private void writePools(Map<String, PoolStatus> wanted)
      throws ApiException, FenceClosedException, InterruptedException {
    Map<String, PoolStatus> present = pools.all().orElse(Map.of());
    for (Map.Entry<String, PoolStatus> pool : new TreeMap<>(wanted).entrySet()) {
      PoolStatus before = present.get(pool.getKey());
      if (before != null
          && !PoolStatusObject.isCurrent(before, pool.getValue())
          && !loop.isClosed()) {
        unlessRefused(pool, () -> write(pool.getKey(), before, pool.getValue()));
      }
    }
  }

  private void write(String pool, PoolStatus before, PoolStatus status)
      throws ApiException, FenceClosedException {
    fencedWrites
        .patchStatus(path("ipaddresspools") + "/" + pool, PoolStatusObject.patch(before, status))
        .ifPresentOrElse(
            answer -> pools.recordWrite(status, answer), () -> pools.recordDeletion(pool));
  }

  private void unlessRefused(Object change, WriterLoop.Writes write)
      throws ApiException, FenceClosedException, InterruptedException {
    loop.unlessRefused(
        change,
        write,
        problem ->
            log.atWarn()
                .addKeyValue("object", change)
                .addKeyValue("reason", problem.message())
                .log(
                    "the server refuses a status object; if it is not Herald's, delete it, and Herald"
                        + " creates it again"));
  }

  private void write(Statuses<?> statuses, ServiceStatusChange change)
      throws ApiException, FenceClosedException {
    if (change instanceof ServiceStatusChange.Create create) {
      create(statuses, create.status());
    } else if (change instanceof ServiceStatusChange.Patch patch) {
      patch(statuses, patch.name(), patch.status());
    } else if (change instanceof ServiceStatusChange.Delete delete) {
      fencedWrites.delete(path(statuses.kind().plural()) + "/" + delete.name());
      statuses.objects().recordDeletion(delete.name());
    }
  }

  private void create(Statuses<?> statuses, ServiceStatus status)
      throws ApiException, FenceClosedException {
    JsonObject created =
        fencedWrites.send(
            "POST",
            path(statuses.kind().plural()),
            ServiceStatusObject.create(statuses.kind(), status.subject(), namespace),
            ApiConnection.OBJECT);
    String name = created.getAsJsonObject("metadata").get("name").getAsString();
    statuses
        .objects()
        .recordWrite(
            new ServiceStatusObject(Optional.of(status.subject()), Optional.empty()), created);
    patch(statuses, name, status);
  }

  private void patch(Statuses<?> statuses, String name, ServiceStatus status)
      throws ApiException, FenceClosedException {
    ServiceStatusObject written =
        new ServiceStatusObject(Optional.of(status.subject()), Optional.of(status));
    fencedWrites
        .patchStatus(
            path(statuses.kind().plural()) + "/" + name,
            ServiceStatusObject.patch(statuses.kind(), status))
        .ifPresentOrElse(
            answer -> statuses.objects().recordWrite(written, answer),
            () -> statuses.objects().recordDeletion(name));
  }

  private String path(String plural) {
    return GROUP + namespace + "/" + plural;
  }

  private static void logFailure(ApiProblem problem) {
    log.atWarn()
        .addKeyValue("reason", problem.message())
        .log(
            "status objects are not written{}; will keep trying",
            problem.kind() == ApiProblem.Kind.FORBIDDEN
                ? ": grant Herald's service account the permissions of its role"
                : "");
  }

  /** Stops writing, and waits briefly for a request in flight. */
  @Override
  public void close() {
    loop.close();
    synchronized (this) {
      if (latestReport != null) {
        watches.forEach(ListWatch::close);
      }
    }
  }
}
