package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import com.google.gson.JsonObject;
import io.herald.model.api.AddressBook;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The API server, together with the controllers that run beside it. */
public final class ApiServer {

  /** The time that the API server needs after its node has booted. */
  static final long START = 15_000 * MS;

  /** The node that the server runs on and dies with. If null, it runs outside the cluster. */
  public @Nullable ClusterNode host;

  /** Whether the server is stopped, although its machine runs. */
  public boolean stopped;

  /** Whether the server refuses Herald's writes, as it does with a broken admission webhook. */
  public boolean refusesWrites;

  /** Receives each object that is written. */
  interface Watcher {
    boolean isOpen();

    void changed(JsonObject object, boolean deleted);
  }

  final List<Watcher> watchers = new ArrayList<>();
  SimulatedLease.Stored lease = SimulatedLease.Stored.NONE;
  AddressBook addressBook = AddressBook.EMPTY;

  /** The entries of the Lease {@code herald-dead-nodes}: when a speaker declared a node dead. */
  final Map<List<String>, Long> deadNodes = new LinkedHashMap<>();

  private final Kubernetes cluster;
  private final Lag controllers;

  ApiServer(Kubernetes cluster) {
    this.cluster = cluster;
    controllers = new Lag(cluster, () -> 1, this::isUp);
  }

  public boolean isUp() {
    return !stopped
        && (host == null
            || (host.machine.runsProcesses() && cluster.world.now >= host.bootedAt + START));
  }

  /** Returns whether a request from this node would be answered now. */
  public boolean isReachedBy(ClusterNode node) {
    return isUp()
        && node.machine.runsProcesses()
        && (host == node
            || (host == null
                ? node.machine.isOnline()
                : cluster.world.connected(node.machine, host.machine)));
  }

  /** Runs the action of a controller or an operator now, or when the server is back. */
  void whenUp(Runnable action) {
    if (isUp()) {
      action.run();
    } else {
      controllers.send(action);
    }
  }

  void written(Supplier<JsonObject> object, boolean deleted) {
    watchers.removeIf(watcher -> !watcher.isOpen());
    if (!watchers.isEmpty()) {
      JsonObject json = object.get();
      watchers.forEach(watcher -> watcher.changed(json, deleted));
    }
  }
}
