package io.herald.actors.replication;

import akka.actor.ClassicActorSystemProvider;
import akka.actor.setup.Setup;
import akka.cluster.Member;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatTrust;

/**
 * An Akka {@link Setup} that gives all parts of a speaker's actor system the same {@link
 * HeartbeatTrust}, which decides when UDP heartbeats overrule Akka's failure detector.
 */
public final class TrustSetup extends Setup {
  private final HeartbeatTrust trust;

  public TrustSetup(HeartbeatTrust trust) {
    this.trust = trust;
  }

  /**
   * Returns the instance with which the actor system was started. Without one, it returns an
   * instance that has seen no heartbeats, and so never overrules Akka's failure detector.
   */
  public static TrustSetup of(ClassicActorSystemProvider system) {
    return system
        .classicSystem()
        .settings()
        .setup()
        .get(TrustSetup.class)
        .orElseGet(() -> new TrustSetup(new HeartbeatTrust(System::nanoTime)));
  }

  public HeartbeatTrust trust() {
    return trust;
  }

  /**
   * Returns whether a member that Akka lists as unreachable counts as reachable anyway, because its
   * UDP heartbeats arrive. This applies only shortly after some member has returned, whose gossip
   * may carry outdated reachability.
   */
  public boolean overrulesMark(Member member) {
    return IpAddress.tryParse(Members.host(member)).filter(trust::overrulesMark).isPresent();
  }
}
