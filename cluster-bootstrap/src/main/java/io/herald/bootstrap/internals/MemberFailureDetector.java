package io.herald.bootstrap.internals;

import akka.actor.AbstractExtensionId;
import akka.actor.AddressFromURIString;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;
import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import io.herald.actors.nodes.HeartbeatTrust;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.TrustSetup;
import io.herald.model.net.IpAddress;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * A variant of Akka's accrual failure detector that also considers Herald's UDP heartbeats. If a
 * member's Akka heartbeats are overdue but its UDP heartbeats still arrive, the member stays
 * reachable for a grace period; see {@link HeartbeatTrust}. The failover of addresses does not wait
 * for this detector. Thread-safe.
 *
 * <p>{@code herald-akka.conf} refers to this class by name. It extends {@link
 * PhiAccrualFailureDetector} because Akka passes the monitored member's address only to detectors
 * of that class.
 */
public final class MemberFailureDetector extends PhiAccrualFailureDetector {
  /**
   * The {@link HeartbeatTrust} of each actor system, by the system's event stream. The stream is
   * the key because Akka does not pass the actor system to a detector.
   */
  private static final Map<EventStream, HeartbeatTrust> TRUST_BY_STREAM =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * Registers an actor system at its start, before Akka creates any failure detector. {@code
   * herald-akka.conf} lists this class as an extension.
   */
  public static final class Loader extends AbstractExtensionId<Loader>
      implements Extension, ExtensionIdProvider {
    @Override
    public Loader lookup() {
      return this;
    }

    @Override
    public Loader createExtension(ExtendedActorSystem system) {
      TRUST_BY_STREAM.put(system.eventStream(), TrustSetup.of(system).trust());
      return this;
    }
  }

  private final HeartbeatTrust trust;

  /**
   * When Akka's accrual detector last found the member available. This approximates the time of the
   * member's last Akka heartbeat, which this class cannot observe because Akka's method that
   * receives heartbeats is final.
   */
  private volatile long lastAvailable = System.nanoTime();

  /** Akka calls this constructor for each member that it monitors. */
  public MemberFailureDetector(Config config, EventStream stream) {
    super(config, stream);
    HeartbeatTrust registered = TRUST_BY_STREAM.get(stream);
    if (registered == null) {
      throw AkkaInternals.reportBroken(
          "a failure detector gets the event stream of a system that has loaded its extension");
    }
    trust = registered;
  }

  @Override
  public boolean isAvailable() {
    if (super.isAvailable()) {
      lastAvailable = System.nanoTime();
      return true;
    }
    return IpAddress.tryParse(Members.host(AddressFromURIString.parse(address())))
        .filter(member -> trust.excusesSilence(member, lastAvailable))
        .isPresent();
  }
}
