package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.api.AddressBook;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.Event;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.speaker.simulation.Speaker;
import io.herald.speaker.simulation.Violation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One speaker's connection to the API server, for one attempt to hold the Lease. */
final class SimulatedApi implements KubernetesApi {
  /** How long a request to a silent server takes to fail, which the connection's pings decide. */
  private static final long FAILURE = 1000 * MS;

  private final Kubernetes cluster;
  private final Speaker speaker;
  private final ClusterNode node;
  private final SimulatedLease lease;
  private boolean closed;
  private int writesUnderWay;

  SimulatedApi(Kubernetes cluster, Speaker speaker) {
    this.cluster = cluster;
    this.speaker = speaker;
    node = cluster.node(speaker.machine);
    lease = new SimulatedLease(cluster.world, this, node.name);
  }

  /** Runs an action in the speaker's process, unless the connection is closed by then. */
  void later(long delay, Runnable action) {
    speaker.later(
        delay,
        () -> {
          if (!closed) {
            action.run();
          }
        });
  }

  /** Sends a request. The server may carry it out although its response is lost. */
  <T> void request(Supplier<T> onServer, Consumer<T> answered, Runnable failed) {
    cluster.world.after(
        cluster.millis(1, 10),
        () -> {
          if (closed || !node.reachesApi()) {
            later(FAILURE, failed);
            return;
          }
          T response = onServer.get();
          later(
              cluster.millis(1, 10),
              () -> {
                if (node.reachesApi()) {
                  answered.accept(response);
                } else {
                  later(FAILURE, failed);
                }
              });
        });
  }

  boolean canWrite() {
    return node.reachesApi() && !cluster.api.refusesWrites;
  }

  @Override
  public Watch watch(ClusterListener listener) {
    return new SimulatedWatch(cluster, speaker, listener);
  }

  @Override
  public CompletionStage<StatusResult> writeStatus(StatusUpdate update) {
    if (!lease.isHeld()) {
      throw new Violation(node + " writes the status of a Service without the Lease");
    }
    CompletableFuture<StatusResult> result = new CompletableFuture<>();
    writesUnderWay++;
    request(
        () -> ServiceStatuses.write(cluster, node, update),
        result::complete,
        () -> result.complete(new StatusResult.Failed("the API server does not answer")));
    return result.whenComplete((done, failure) -> writesUnderWay--);
  }

  @Override
  public CompletionStage<Optional<AddressBook>> readAddressBook() {
    CompletableFuture<Optional<AddressBook>> result = new CompletableFuture<>();
    request(
        () -> Optional.of(cluster.api.addressBook),
        result::complete,
        () -> result.complete(Optional.empty()));
    return result;
  }

  @Override
  public void store(AddressBook book) {
    if (lease.isHeld() && canWrite()) {
      cluster.api.addressBook = book;
    }
  }

  @Override
  public AllocatorLease lease() {
    return lease;
  }

  @Override
  public void close() {
    if (writesUnderWay > 0) {
      lease.abandon();
    } else {
      lease.close();
    }
    closed = true;
  }

  @Override
  public String problem() {
    return "";
  }

  // The model has no events, status objects or BGP.

  @Override
  public void publish(Event event) {}

  @Override
  public void reportConfiguration(ConfigurationReport report) {}

  @Override
  public void report(StatusReport report) {}

  @Override
  public CompletionStage<PasswordAnswer> readPassword(String secret) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<ExtrasAnswer> readExtras() {
    throw new UnsupportedOperationException();
  }
}
