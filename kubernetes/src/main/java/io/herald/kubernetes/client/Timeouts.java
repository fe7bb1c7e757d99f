package io.herald.kubernetes.client;

import java.time.Duration;

/** How long Herald waits for the API server. kubernetes/DESIGN.md lists where each one applies. */
public final class Timeouts {

  /** The limit for a request, including a new connection and the pauses that a 429 asks for. */
  public static final Duration REQUEST = Duration.ofSeconds(30);

  /** The limit for a TCP connection, once the quick attempts have failed. */
  public static final Duration CONNECT = Duration.ofSeconds(10);

  /**
   * The limit for the first attempt of an urgent request. A request that went to a dead server, or
   * to a dead leader of etcd, succeeds sooner if it is sent again.
   */
  public static final Duration FIRST_ATTEMPT = Duration.ofSeconds(3);

  private Timeouts() {}
}
