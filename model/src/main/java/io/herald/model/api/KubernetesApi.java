package io.herald.model.api;

import io.herald.model.problem.Problem;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A connection to the Kubernetes API, with the operations that the allocator needs. Only a speaker
 * that holds or tries to acquire the allocator's Lease opens one.
 *
 * <p>An API server that is down never causes an exception: watches reconnect with backoff, writes
 * complete with {@link StatusResult.Failed}, and events are dropped after some retries.
 * Thread-safe.
 */
public interface KubernetesApi extends AutoCloseable {

  /**
   * Starts watching the Services, EndpointSlices, Nodes and other objects that the allocator needs.
   * The watch begins by listing all of them.
   *
   * @param listener called on a thread of the implementation, never concurrently
   */
  Watch watch(ClusterListener listener);

  /**
   * Writes {@code status.loadBalancer}, Herald's conditions and the pool annotation of a Service in
   * one request. Fields that are already up to date are not written. If the Service has changed
   * since the version on which the update is based, the result is {@link StatusResult.Conflict}.
   */
  CompletionStage<StatusResult> writeStatus(StatusUpdate update);

  /**
   * Asynchronously updates the ConfigurationState objects so that they match {@code report}. Call
   * this method every few seconds, because each call also retries failed writes and reverts changes
   * that others have made.
   */
  void reportConfiguration(ConfigurationReport report);

  /**
   * Asynchronously updates the ServiceL2Status and ServiceBGPStatus objects and the status of the
   * IPAddressPools so that they match {@code report}. Changes that others make to them afterwards
   * are reverted. Nothing is written before the first call.
   */
  void report(StatusReport report);

  /**
   * Reads the password of a BGP session from a Secret of type {@code kubernetes.io/basic-auth} in
   * Herald's namespace. Herald has the permission to do so only if it was installed with BGP.
   */
  CompletionStage<PasswordAnswer> readPassword(String secret);

  /**
   * Reads the operator's raw FRR configuration from the ConfigMap {@code bgpextras} in Herald's
   * namespace. Herald has the permission to do so only if it was installed with BGP.
   */
  CompletionStage<ExtrasAnswer> readExtras();

  /**
   * Reads the stored {@link AddressBook} within a few seconds. The result is empty if that fails.
   */
  CompletionStage<Optional<AddressBook>> readAddressBook();

  /**
   * Reads from the events which node last announced each of these Services on layer 2. A Service is
   * missing if the events do not show that, or cannot be read.
   */
  default CompletionStage<Map<ServiceKey, String>> readLastAnnouncers(Set<ServiceKey> services) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /** Asynchronously replaces the stored {@link AddressBook}, and retries until that succeeds. */
  void store(AddressBook book);

  /** Publishes an event without blocking. Repeating a recent event only raises its count. */
  void publish(Event event);

  /**
   * Returns the allocator's Lease. Once {@link AllocatorLease#contend} has been called, this
   * connection writes statuses only while it holds the Lease. Writes that are still queued when the
   * Lease is lost fail.
   */
  AllocatorLease lease();

  /**
   * Returns why this connection no longer works: one of its threads has stopped, is stuck or keeps
   * failing, or the server rejects an essential request. A new connection may work. The result is
   * an empty string if the connection works, and also while the server does not respond.
   */
  String problem();

  /**
   * Returns whether this connection does not trust the server's certificate. A new connection reads
   * the CA file again, which may have been replaced in a rotation.
   */
  default boolean distrustsServer() {
    return false;
  }

  /**
   * Returns the problems with Herald's access to the API server: missing permissions, and writes
   * that are slow or refused.
   */
  default List<Problem> accessProblems() {
    return List.of();
  }

  /**
   * Stops watching, releases the Lease and closes the network connections. This method is
   * idempotent, and takes a second or two if the server does not respond.
   */
  @Override
  void close();

  /** A handle for stopping a watch of the Kubernetes API. */
  @FunctionalInterface
  interface Watch {
    /**
     * Stops the watch without blocking. The listener may be called once more after this method
     * returns.
     */
    void stop();
  }
}
