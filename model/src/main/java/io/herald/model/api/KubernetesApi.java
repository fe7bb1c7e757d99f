package io.herald.model.api;

import io.herald.model.problem.Problem;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The Kubernetes API, as the allocator uses it. Only the allocator's node opens a connection. An
 * API server that is down never causes an exception: watches reconnect with back-off, writes
 * complete with {@link StatusResult.Failed}, events are dropped after some retries. Thread-safe.
 */
public interface KubernetesApi extends AutoCloseable {

  /**
   * Starts a watch, which first reads every object.
   *
   * @param listener called on a thread of the implementation, never concurrently
   */
  Watch watch(ClusterListener listener);

  /**
   * Writes {@code status.loadBalancer}, Herald's conditions and the pool annotation of a Service in
   * one request, unless the Service has changed since the decision. Fields that are already up to
   * date are not written.
   */
  CompletionStage<StatusResult> writeStatus(StatusUpdate update);

  /**
   * Reconciles the ConfigurationState objects with the report, asynchronously. Call it every few
   * seconds, which retries failed writes and reverts external changes.
   */
  void reportConfiguration(ConfigurationReport report);

  /**
   * Reconciles the status objects in Herald's namespace with the report, asynchronously, and
   * reverts external changes until the next report. Nothing is written before the first report.
   */
  void report(StatusReport report);

  /**
   * Reads the password of a BGP session from a Secret of type {@code kubernetes.io/basic-auth} in
   * Herald's namespace. Only installations with BGP have the permission.
   */
  CompletionStage<PasswordAnswer> readPassword(String secret);

  /**
   * Reads the raw FRR configuration from the ConfigMap {@code bgpextras} in Herald's namespace.
   * Only installations with BGP have the permission.
   */
  CompletionStage<ExtrasAnswer> readExtras();

  /** Publishes an event without blocking. Repeating a recent event only raises its count. */
  void publish(Event event);

  /**
   * The Lease. Once it has been contended for, statuses are written only while it is held; writes
   * that are queued when it is lost fail.
   */
  AllocatorLease lease();

  /**
   * Explains why this connection no longer works: one of its threads has stopped, is stuck or keeps
   * failing, or the server rejects an essential request. A new connection may work. The result is
   * empty if the connection works, and also while the server does not respond.
   */
  String problem();

  /** Returns missing permissions, and writes that are slow or refused. */
  default List<Problem> accessProblems() {
    return List.of();
  }

  /**
   * Stops watching, releases the Lease and closes the connections. It is idempotent, and takes a
   * second or two if the server does not respond.
   */
  @Override
  void close();

  /** A running watch. */
  @FunctionalInterface
  interface Watch {
    /** Ends the watch without blocking. The listener's last call may still follow. */
    void stop();
  }
}
