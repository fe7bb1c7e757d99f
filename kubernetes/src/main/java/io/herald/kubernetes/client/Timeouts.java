package io.herald.kubernetes.client;

import java.time.Duration;

/**
 * The timeouts that most requests to the API server share. They are about as generous as those of
 * Kubernetes' own clients.
 */
public final class Timeouts {

  /**
   * The time limit for a request or for one page of a list. It includes opening a connection,
   * reading the whole response, and any Retry-After pauses after a 429.
   */
  public static final Duration REQUEST = Duration.ofSeconds(30);

  /**
   * The time limit for establishing a TCP connection. A client that first makes attempts with
   * shorter limits, such as {@link ConnectRetries}, uses this limit after those have failed.
   */
  public static final Duration CONNECT = Duration.ofSeconds(10);

  /**
   * The time limit for the first attempt of an urgent request. It is short because a request that
   * went to a dead API server, or that waits for a dead etcd leader, succeeds sooner if it is sent
   * again.
   */
  public static final Duration FIRST_ATTEMPT = Duration.ofSeconds(3);

  private Timeouts() {}
}
