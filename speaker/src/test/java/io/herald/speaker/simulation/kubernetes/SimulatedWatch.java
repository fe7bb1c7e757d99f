package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import com.google.gson.JsonObject;
import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.KubernetesApi;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.speaker.simulation.Speaker;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An allocator's watches. Each kind of object lags independently, and the real {@link
 * StoredCluster} turns the objects into snapshots.
 */
final class SimulatedWatch implements KubernetesApi.Watch, ApiServer.Watcher {
  private static final long PING_INTERVAL = 500 * MS;
  private static final int FAILURES_UNTIL_UNREACHABLE = 2;
  private static final long BATCH_INTERVAL = 5 * MS;

  private final Kubernetes cluster;
  private final Speaker speaker;
  private final ClusterNode node;
  private final ClusterListener listener;
  private final Map<String, Lag> kinds = new HashMap<>();
  private final Map<String, JsonObject> objects = new LinkedHashMap<>();
  private final ActiveConfiguration configuration;
  private StoredCluster store = new StoredCluster();
  private boolean listed;
  private boolean stopped;
  private boolean snapshotDue;
  private int failures;

  SimulatedWatch(Kubernetes cluster, Speaker speaker, ClusterListener listener) {
    this.cluster = cluster;
    this.speaker = speaker;
    this.listener = listener;
    node = cluster.node(speaker.machine);
    configuration =
        new ActiveConfiguration(
            new ObjectRef("v1", "ConfigMap", "herald", "config", ""), () -> cluster.world.now);
    later(cluster.millis(20, 150), this::ping);
  }

  private void ping() {
    later(PING_INTERVAL, this::ping);
    if (!node.reachesApi()) {
      if (++failures == FAILURES_UNTIL_UNREACHABLE) {
        listener.onReachable(false);
      }
      return;
    }
    if (!listed || failures >= FAILURES_UNTIL_UNREACHABLE) {
      listener.onReachable(true);
    }
    failures = 0;
    if (!listed) {
      listed = true;
      Manifests.all(cluster).forEach(object -> receive(object, false));
      cluster.api.watchers.add(this);
    }
  }

  @Override
  public boolean isOpen() {
    return !stopped && speaker.machine.running && speaker.machine.speaker == speaker;
  }

  @Override
  public void changed(JsonObject object, boolean deleted) {
    kinds
        .computeIfAbsent(
            Json.text(object, "kind"),
            kind -> new Lag(cluster, () -> cluster.watchLag, () -> !isOpen() || node.reachesApi()))
        .send(() -> later(0, () -> receive(object, deleted)));
  }

  private void receive(JsonObject object, boolean deleted) {
    String key = Json.text(object, "kind") + " " + Json.text(object, "metadata", "name");
    if (deleted) {
      objects.remove(key);
      store = new StoredCluster();
      objects.values().forEach(kept -> store.put(kept, false));
    } else {
      objects.put(key, object);
      store.put(object, false);
    }
    if (!snapshotDue) {
      snapshotDue = true;
      later(BATCH_INTERVAL, this::deliver);
    }
  }

  private void deliver() {
    snapshotDue = false;
    listener.onSnapshot(store.snapshot(configuration, () -> {}));
  }

  private void later(long delay, Runnable action) {
    speaker.later(
        delay,
        () -> {
          if (!stopped) {
            action.run();
          }
        });
  }

  @Override
  public void stop() {
    stopped = true;
  }
}
