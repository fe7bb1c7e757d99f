package io.herald.actors.replication;

import akka.actor.ClassicActorSystemProvider;
import akka.actor.setup.Setup;
import akka.cluster.Member;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatTrust;

/** Passes the {@link HeartbeatTrust} of a speaker's process to the parts of its actor system. */
public final class TrustSetup extends Setup {
  private final HeartbeatTrust trust;

  public TrustSetup(HeartbeatTrust trust) {
    this.trust = trust;
  }

  /**
   * Returns the setup of an actor system. It trusts nobody if no speaker has started the system.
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

  /** Returns whether a member that Akka lists as unreachable counts as reachable all the same. */
  public boolean overrulesMark(Member member) {
    return IpAddress.tryParse(Members.host(member)).filter(trust::overrulesMark).isPresent();
  }
}
