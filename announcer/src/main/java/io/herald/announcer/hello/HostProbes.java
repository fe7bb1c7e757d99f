package io.herald.announcer.hello;

import io.herald.announcer.hello.TcpProbe.Result;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Connects to the TCP port of silent peers, which is open between nodes anyway. This needs no
 * privilege, no raw socket and no answer of the process: the kernel completes a connection for a
 * process that listens, until its queue (some 50 connections) is full. The connection is closed at
 * once. Not thread-safe; never blocks.
 */
final class HostProbes implements AutoCloseable {
  /** A node that has not answered by then will not. */
  private static final long CONNECT_TIMEOUT_NANOS = 500_000_000;

  /** The most connections tried at once. */
  private static final int MAX_ATTEMPTS = 256;

  private final InetSocketAddress local;
  private final Supplier<Selector> selector;
  private final Queue<Attempt> attempts = new ArrayDeque<>();
  private final LongAdder tried = new LongAdder();
  private final LongAdder answered = new LongAdder();

  /** A connection under way; what the selection key carries. */
  record Attempt(InetSocketAddress peer, TcpProbe probe, long since) {}

  HostProbes(InetSocketAddress local, Supplier<Selector> selector) {
    this.local = local;
    this.selector = selector;
  }

  /** Begins to connect, and returns the answer if the node has given it already. */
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
      return ended(begun, answer);
    } catch (IOException e) {
      return Result.NONE;
    }
  }

  /** Ends an attempt that the selector named. */
  Result end(Attempt attempt) {
    attempts.remove(attempt);
    return ended(attempt.probe(), attempt.probe().result());
  }

  private Result ended(TcpProbe probe, Result answer) {
    probe.close();
    if (answer == Result.ACCEPTED) {
      answered.increment();
    }
    return answer;
  }

  /** How many connections were tried. From any thread. */
  long tried() {
    return tried.sum();
  }

  /** How many of them were completed. From any thread. */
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

  /** Gives up every attempt under way; new ones may follow. */
  @Override
  public void close() {
    forgetOlderThan(Long.MAX_VALUE / 2);
  }
}
