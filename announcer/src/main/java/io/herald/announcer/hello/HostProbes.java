package io.herald.announcer.hello;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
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
  private static final long PATIENCE_NANOS = 500_000_000;

  /** The most connections tried at once. */
  private static final int MOST = 256;

  private final InetSocketAddress local;
  private final Supplier<Selector> selector;
  private final Queue<Attempt> attempts = new ArrayDeque<>();
  private final LongAdder tried = new LongAdder();
  private final LongAdder answered = new LongAdder();

  /** What came of an attempt. */
  enum Answer {
    /** The node completed the connection: its kernel lives, and a process listens. */
    COMPLETED,
    /** The node lives, and nobody listens any more. */
    REFUSED,
    /** No answer, or none yet. */
    NONE
  }

  /** A connection under way; what the selection key carries. */
  record Attempt(InetSocketAddress peer, Handshake handshake, long since) {}

  HostProbes(InetSocketAddress local, Supplier<Selector> selector) {
    this.local = local;
    this.selector = selector;
  }

  /** Begins to connect, and returns the answer if the node has given it already. */
  Answer begin(InetSocketAddress peer, long now) {
    forgetOlderThan(now - PATIENCE_NANOS);
    if (attempts.size() >= MOST) {
      return Answer.NONE;
    }
    tried.increment();
    try {
      Handshake begun = Handshake.begin(new InetSocketAddress(local.getAddress(), 0), peer);
      Answer answer = begun.answer();
      if (answer == Answer.NONE && begun.isOpen()) {
        Attempt attempt = new Attempt(peer, begun, now);
        attempts.add(attempt);
        begun.channel().register(selector.get(), SelectionKey.OP_CONNECT, attempt);
        return Answer.NONE;
      }
      return ended(begun, answer);
    } catch (IOException e) {
      return Answer.NONE;
    }
  }

  /** Ends an attempt that the selector named. */
  Answer end(Attempt attempt) {
    attempts.remove(attempt);
    return ended(attempt.handshake(), attempt.handshake().answer());
  }

  private Answer ended(Handshake handshake, Answer answer) {
    handshake.close();
    if (answer == Answer.COMPLETED) {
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
      attempts.remove().handshake().close();
    }
  }

  /** Gives up every attempt under way; new ones may follow. */
  @Override
  public void close() {
    forgetOlderThan(Long.MAX_VALUE / 2);
  }
}
