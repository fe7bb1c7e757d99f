package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.health.probe.TcpProbe;
import io.herald.runtime.threads.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors a speaker from its join request until it is a full member, and logs what it is waiting
 * for. The seed nodes are the members to which the speaker has sent that request. If all of them
 * have died, this class shuts down the actor system, so that the speaker looks for a cluster again.
 * Seed nodes that are only slow get Akka's own timeout of 75 s.
 */
public final class JoinWatch {
  private static final Logger log = LoggerFactory.getLogger(JoinWatch.class);

  /**
   * The time between checks of a pending join. Joining normally takes a second or two, so it is
   * usually over before the first check.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(6);

  private static final int MAX_CHECKED = 5;

  /**
   * The speaker abandons the join and looks for a cluster again after this many consecutive checks
   * in which no seed node accepted a connection.
   */
  private static final int MAX_CLOSED_CHECKS = 3;

  private final ActorSystem system;
  private final Cluster cluster;
  private final List<Address> seeds;
  private final int meshPort;
  private final Compatibility compatibility;
  private final WaitLog waitLog = new WaitLog(log, System::nanoTime);

  private volatile int closedChecks;

  private JoinWatch(ActorSystem system, BootstrapSettings settings, Set<Address> seeds) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.seeds = seeds.stream().limit(MAX_CHECKED).toList();
    this.meshPort = settings.network().meshPort();
    this.compatibility = new Compatibility(settings);
  }

  /**
   * Starts to monitor the attempt to join through {@code seeds}, until the speaker is a full member
   * or the actor system terminates.
   */
  public static void start(ActorSystem system, BootstrapSettings settings, Set<Address> seeds) {
    new JoinWatch(system, settings, seeds).checkLater();
  }

  private void checkLater() {
    try {
      system.scheduler().scheduleOnce(INTERVAL, this::check, system.dispatcher());
    } catch (IllegalStateException e) {
      log.debug("the actor system has ended while joining", e);
    }
  }

  private void check() {
    if (cluster.isTerminated()) {
      return;
    }
    MemberStatus status = cluster.selfMember().status();
    if (cluster.state().members().isEmpty()) {
      Threads.start("herald-forming", this::checkSeeds);
    } else if (status.equals(MemberStatus.joining()) || status.equals(MemberStatus.weaklyUp())) {
      var unreachable = cluster.state().getUnreachable().stream().map(Member::address).toList();
      waitLog.waitsFor(WaitReason.ofAdmission(unreachable, meshPort));
      checkLater();
    }
  }

  /**
   * Checks whether any seed node still accepts connections, and then either logs why the join is
   * pending or abandons it. Blocks for a few seconds.
   */
  private void checkSeeds() {
    Set<Address> open =
        TcpProbe.listening(seeds, seed -> new InetSocketAddress(Members.host(seed), meshPort));
    int closed = open.isEmpty() ? closedChecks + 1 : 0;
    closedChecks = closed;
    if (closed >= MAX_CLOSED_CHECKS && cluster.state().members().isEmpty()) {
      CoordinatedShutdown.get(system)
          .runAll(CoordinatedShutdown.ClusterJoinUnsuccessfulReason$.MODULE$);
      return;
    }
    if (open.isEmpty()) {
      waitLog.waitsFor(WaitReason.ofJoining(seeds, false, meshPort));
    } else if (!compatibility.warnIfIncompatible(open.stream().map(Members::host).toList())) {
      waitLog.waitsFor(WaitReason.ofJoining(open, true, meshPort));
    }
    checkLater();
  }
}
