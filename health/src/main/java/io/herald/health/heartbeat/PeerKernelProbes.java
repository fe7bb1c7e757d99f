package io.herald.health.heartbeat;

import io.herald.health.probe.TcpProbe;
import io.herald.health.probe.TcpProbe.Result;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Opens TCP connections to the nodes of peers whose heartbeats are overdue, to find out whether
 * their kernels still run. It uses the speakers' own port, which firewalls between the nodes allow
 * anyway. The probe needs no privileges and no help from the peer's process, because the kernel
 * answers. Each connection is reset at once. No method blocks. Not thread-safe.
 */
final class PeerKernelProbes implements AutoCloseable {
  private static final long CONNECT_TIMEOUT_NANOS = 500_000_000;

  private static final int MAX_ATTEMPTS = 256;

  private final InetSocketAddress local;
  private final Supplier<Selector> selector;
  private final Queue<Attempt> attempts = new ArrayDeque<>();
  private final LongAdder tried = new LongAdder();
  private final LongAdder answered = new LongAdder();

  /** A connection attempt in progress, attached to its selection key. */
  record Attempt(InetSocketAddress peer, TcpProbe probe, long since) {}

  PeerKernelProbes(InetSocketAddress local, Supplier<Selector> selector) {
    this.local = local;
    this.selector = selector;
  }

  /**
   * Starts a TCP connection to the peer, and returns the result if it is already known. Otherwise
   * it returns {@code NONE}, and the selector reports the {@link Attempt} when it ends.
   */
  Result begin(InetSocketAddress peer, long now) {
    forgetOlderThan(now - CONNECT_TIMEOUT_NANOS);
    if (attempts.size() >= MAX_ATTEMPTS) {
      return Result.NONE;
    }
    tried.increment();
    try {
      TcpProbe begun = TcpProbe.open(local.getAddress(), peer);
      Result answer = begun.result();
      if (answer == Result.NONE && begun.isOpen()) {
        Attempt attempt = new Attempt(peer, begun, now);
        attempts.add(attempt);
        begun.register(selector.get(), attempt);
        return Result.NONE;
      }
      return finish(begun, answer);
    } catch (IOException e) {
      return Result.NONE;
    }
  }

  /**
   * Closes a connection attempt that the selector has reported as ready, and returns its result.
   */
  Result end(Attempt attempt) {
    attempts.remove(attempt);
    return finish(attempt.probe(), attempt.probe().result());
  }

  private Result finish(TcpProbe probe, Result answer) {
    probe.close();
    if (answer == Result.ACCEPTED) {
      answered.increment();
    }
    return answer;
  }

  /** Returns the number of connection attempts so far. Thread-safe. */
  long tried() {
    return tried.sum();
  }

  /** Returns the number of connections that a peer's kernel has accepted so far. Thread-safe. */
  long answered() {
    return answered.sum();
  }

  private void forgetOlderThan(long time) {
    for (Attempt oldest = attempts.peek();
        oldest != null && oldest.since() - time < 0;
        oldest = attempts.peek()) {
      attempts.remove().probe().close();
    }
  }

  /** Abandons all connection attempts in progress. New ones may still be started afterwards. */
  @Override
  public void close() {
    forgetOlderThan(Long.MAX_VALUE / 2);
  }
}
