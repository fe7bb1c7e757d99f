package io.herald.announcer.standin;

import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.probe.PendingProbe;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The probes on one path to a node. They are sent on one thread, and replies arrive on another. */
final class NeighborProbe {

  /** The path is silent after this many misses in a row, unless the node answers by TCP. */
  static final int MAX_MISSED = 3;

  /** If a check runs later, a reply may still be unread, so a miss does not count. */
  private static final long MAX_LATENESS = Duration.ofMillis(5).toNanos();

  /** After this long without a reply, a check may be late by a whole reply timeout. */
  private static final long BUSY_GRACE = Duration.ofSeconds(1).toNanos();

  /** After that grace and this many repeated waits, a miss counts however late it is checked. */
  private static final int MAX_REPEATED_WAITS = 2;

  /** TCP does not show which machine answers, so it only bridges replies that are read late. */
  private static final long MAX_TCP_ONLY = Duration.ofSeconds(6).toNanos();

  final Port port;
  final NeighborPath path;
  final Link link;

  private final List<PendingProbe> tcpProbes = new ArrayList<>();
  private volatile MacAddress mac;
  private volatile boolean answered = true;
  private volatile boolean everAnswered;
  private volatile int missedReplies;
  private boolean waiting;
  private int attempt;
  private int repeatedWaits;
  private long unansweredSince;

  /** When the reply is due if one is awaited, and else the earliest time for the next probe. */
  private long dueAt;

  NeighborProbe(Port port, NeighborPath path, long now) {
    this.port = port;
    this.path = path;
    this.link = path.remote().orElseThrow();
    this.mac = link.mac();
    this.dueAt = now;
  }

  long due() {
    return dueAt;
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Whether the next probe follows a miss, and so does not wait for this speaker's turn. */
  boolean isRetrying() {
    return missedReplies > 0 && missedReplies < MAX_MISSED && !answered;
  }

  void pauseUntil(long time) {
    dueAt = time;
  }

  /** Starts to wait for a reply. */
  void await(long now) {
    if (answered) {
      unansweredSince = now;
      missedReplies = 0;
    }
    answered = false;
    waiting = true;
    repeatedWaits = 0;
    dueAt = now + ProbeBudget.REPLY_TIMEOUT;
  }

  void send(long now) {
    await(now);
    port.send(NeighborFrames.request(path, attempt).encode());
  }

  /**
   * Evaluates the last probe after its timeout.
   *
   * @param tcp starts a fallback probe to {@code tcpPort}
   */
  void timeOut(Function<InetSocketAddress, PendingProbe> tcp, int tcpPort, long now) {
    long unanswered = now - unansweredSince;
    if (answered || (unanswered < MAX_TCP_ONLY && answersByTcp())) {
      missedReplies = 0;
      waiting = false;
      close();
      return;
    }
    // One of several addresses may have floated to another host, which would answer.
    if (everAnswered && path.targets().size() == 1 && tcpProbes.size() < MAX_MISSED) {
      tcpProbes.add(tcp.apply(address(tcpPort)));
    }
    if (countsAsMiss(now - dueAt, unanswered)) {
      missedReplies = Math.min(missedReplies + 1, MAX_MISSED);
      attempt++;
      waiting = false;
    } else {
      repeatedWaits++;
      dueAt = now + ProbeBudget.REPLY_TIMEOUT;
    }
  }

  private boolean countsAsMiss(long lateness, long unanswered) {
    return unanswered < BUSY_GRACE
        ? lateness < MAX_LATENESS
        : lateness < ProbeBudget.REPLY_TIMEOUT || repeatedWaits >= MAX_REPEATED_WAITS;
  }

  private boolean answersByTcp() {
    return tcpProbes.stream().anyMatch(probe -> probe.result() != TcpProbe.Result.NONE);
  }

  private InetSocketAddress address(int tcpPort) {
    IpAddress target = path.target(0);
    try {
      InetAddress host =
          target.isIpv4()
              ? target.toInetAddress()
              : Inet6Address.getByAddress(null, target.toBytes(), port.link().index());
      return new InetSocketAddress(host, tcpPort);
    } catch (UnknownHostException e) {
      throw new AssertionError("16 bytes are always an address", e);
    }
  }

  /** Abandons the TCP probes. */
  void close() {
    tcpProbes.forEach(PendingProbe::close);
    tcpProbes.clear();
  }

  /** Handles a reply, and returns whether it answers a probe on this path. */
  boolean onReply(NeighborReply reply) {
    if (answered || !path.isAnsweredBy(reply)) {
      return false;
    }
    mac = reply.holder();
    everAnswered = true;
    answered = true;
    return true;
  }

  boolean hasEverAnswered() {
    return everAnswered;
  }

  boolean isSilent() {
    return missedReplies >= MAX_MISSED && !answered;
  }

  /** Whether the last probe was answered. */
  boolean hasAnswered() {
    return everAnswered && answered;
  }

  /** The MAC address to give to clients, which is always one that the node has reported. */
  MacAddress mac() {
    return mac;
  }
}
