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

/**
 * The state of the repeated ARP or NDP probes from one local interface to one interface of a node
 * whose speaker is down. Such a pair of interfaces is called a path.
 *
 * <p>A probe is a unicast request from this node's own address for an address that only the probed
 * node reports, and only a reply from that node's MAC address counts. After three missed replies in
 * a row, the path is silent. A busy machine may read replies late, so after a miss the node is also
 * probed by TCP, and the misses are discarded if it accepts or refuses the connection.
 *
 * <p>Probes are sent on one thread, and replies arrive on another.
 */
final class NeighborProbe {

  /**
   * The number of consecutive unanswered ARP or NDP probes after which the probed interface counts
   * as silent, unless the node responds to a TCP connection attempt.
   */
  static final int MAX_MISSED = 3;

  /**
   * The longest delay with which a probe's timeout may be handled and still count as a missed
   * reply. After a longer delay this process is evidently short of CPU time and may not have read
   * the reply yet, so it waits again.
   */
  private static final long MAX_LATENESS = Duration.ofMillis(5).toNanos();

  /**
   * The time without a reply from the probed node after which a busy speaker counts missed replies
   * more readily, so that it still detects a dead node.
   *
   * <p>A speaker that handles a probe's timeout late may not have read the reply yet, so it waits
   * again instead of counting a miss. During this grace period, a delay of {@link #MAX_LATENESS} is
   * enough for it to wait again. Afterwards, that takes the much longer delay of {@link
   * ProbeBudget#REPLY_TIMEOUT}.
   */
  private static final long BUSY_GRACE = Duration.ofSeconds(1).toNanos();

  /**
   * The number of times that the wait for one reply is repeated because its timeout was handled
   * late, once the node has not replied for {@link #BUSY_GRACE}. After that, the reply counts as
   * missed however late the timeout is handled.
   */
  private static final int MAX_REPEATED_WAITS = 2;

  /**
   * The longest time for which responses to TCP connection attempts keep a node counted as up
   * although no ARP or NDP reply arrives. TCP does not show the MAC address of the responder, which
   * may be another machine with the same IP address, so it only covers the time in which replies
   * are read late.
   */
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

  /**
   * While a probe is outstanding, the time at which it times out. Otherwise, the earliest time for
   * the next probe.
   */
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

  /**
   * Returns whether the last probe went unanswered and fewer than three have been missed. The next
   * probe is then sent at once, instead of in this speaker's next time slot ({@link ProbeTurn}).
   */
  boolean isRetrying() {
    return missedReplies > 0 && missedReplies < MAX_MISSED && !answered;
  }

  void pauseUntil(long time) {
    dueAt = time;
  }

  /**
   * Starts to wait for a reply from the probed node without sending a probe. This is used when the
   * rate limit allows no new probe, but earlier ones are still unanswered.
   */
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
   * Handles the end of the wait for a reply. If the node has replied, or has responded by TCP, the
   * count of missed replies is reset. Otherwise a miss is counted, or the wait is repeated if this
   * call comes so late that the reply may merely be unread.
   *
   * @param tcp starts a TCP connection attempt, as a second way to reach the node after a missing
   *     reply
   * @param tcpPort the port that the node's speaker listened on
   */
  void timeOut(Function<InetSocketAddress, PendingProbe> tcp, int tcpPort, long now) {
    long unanswered = now - unansweredSince;
    if (answered || (unanswered < MAX_TCP_ONLY && answersByTcp())) {
      missedReplies = 0;
      waiting = false;
      close();
      return;
    }
    // Also try to reach the node by TCP, but only if the path has a single target address. One of
    // several may be a floating address that has moved to another host, which would respond in
    // place of the dead node.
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

  /** Cancels the pending TCP connection attempts to the probed node. */
  void close() {
    tcpProbes.forEach(PendingProbe::close);
    tcpProbes.clear();
  }

  /**
   * Handles a captured ARP or NDP reply, and returns whether it answers the outstanding probe of
   * this object.
   */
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

  /** Returns whether the path leads through a common subnet, and has not fallen silent. */
  boolean mayAnswer() {
    return path.sharesSubnet() && !isSilent();
  }

  boolean isSilent() {
    return missedReplies >= MAX_MISSED && !answered;
  }

  /** Returns whether the node has replied to the most recent probe. */
  boolean hasAnswered() {
    return everAnswered && answered;
  }

  /**
   * Returns the MAC address with which to answer clients on behalf of the probed node. It comes
   * from the node's latest reply, and is always one that the node's speaker has reported.
   */
  MacAddress mac() {
    return mac;
  }
}
