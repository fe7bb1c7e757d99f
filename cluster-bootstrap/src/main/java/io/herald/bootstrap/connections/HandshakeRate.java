package io.herald.bootstrap.connections;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import io.herald.runtime.threads.TokenBucket;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Limits the CPU time that failing TLS handshakes on the remoting port can take from Akka's
 * heartbeats, which run on the same threads. Thread-safe.
 *
 * <p>Only handshakes that fail or are unfinished count toward the limit. Once there are about
 * {@link #MAX_UNFINISHED} of them, each known speaker's address may open only {@link #PER_SECOND}
 * connections a second, and all other addresses share one such allowance. A flood from one address
 * therefore does not lock out the other speakers.
 */
public final class HandshakeRate extends Setup {
  /**
   * The number of failed or unfinished handshakes at which new connections start to be limited. It
   * is higher than the number of handshakes that are in progress while a cluster starts.
   */
  static final int MAX_UNFINISHED = 512;

  /**
   * The number of connections per second that an address may open while connections are limited.
   */
  static final int PER_SECOND = 2;

  static final int BURST = 16;

  private static final String OTHER_HOSTS = "";

  private final Predicate<String> isSpeaker;
  private final LongSupplier nanoTime;
  private final TokenBucket unfinished;
  private final Map<String, TokenBucket> allowances = new HashMap<>();

  /**
   * Creates an instance that does not limit any connection yet.
   *
   * @param isSpeaker tests whether an IP address is that of a known speaker
   */
  public HandshakeRate(Predicate<String> isSpeaker, LongSupplier nanoTime) {
    this.isSpeaker = isSpeaker;
    this.nanoTime = nanoTime;
    unfinished = new TokenBucket(PER_SECOND, MAX_UNFINISHED, nanoTime.getAsLong());
  }

  /** Returns the instance in an actor system's setup, or a new one if the setup has none. */
  public static HandshakeRate of(ActorSystemSetup setup) {
    return setup
        .get(HandshakeRate.class)
        .orElseGet(() -> new HandshakeRate(host -> false, System::nanoTime));
  }

  public synchronized void onStart() {
    unfinished.spend(1);
  }

  /** Records that a peer has completed a handshake, and so has proved that it is a speaker. */
  public synchronized void onSuccess() {
    unfinished.refund();
  }

  /** Returns whether a new connection from this IP address may begin a handshake. */
  public synchronized boolean admits(String host) {
    long now = nanoTime.getAsLong();
    return unfinished.hasToken(now)
        || allowances
            .computeIfAbsent(
                isSpeaker.test(host) ? host : OTHER_HOSTS,
                unused -> new TokenBucket(PER_SECOND, BURST, now))
            .tryTake(now);
  }
}
