package io.herald.bootstrap.forming;

import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.keys.PeerEncryption;
import java.util.Collection;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this speaker can communicate with the cluster that it is about to join. It cannot
 * if only one side encrypts. The speaker then stays outside and logs the reason, so that a rolling
 * update stops at the first node.
 */
final class Compatibility {
  private static final Logger log = LoggerFactory.getLogger(Compatibility.class);

  private final BootstrapSettings settings;
  private volatile String lastReason = "";

  Compatibility(BootstrapSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns whether this speaker is incompatible with the speakers at {@code hosts}. If so, it logs
   * the reason, unless that is the same as in the previous call.
   */
  boolean warnIfIncompatible(Collection<String> hosts) {
    String reason = incompatibility(hosts).orElse("");
    if (!reason.isEmpty() && !reason.equals(lastReason)) {
      log.atWarn().addKeyValue("reason", reason).log("cannot join the speakers' cluster");
    }
    lastReason = reason;
    return !reason.isEmpty();
  }

  /**
   * Probes the speakers at {@code hosts}, and returns why this speaker cannot join them and how to
   * fix that. The result is empty if no incompatibility is found. Blocks for a few seconds at most.
   */
  Optional<String> incompatibility(Collection<String> hosts) {
    boolean encrypts = settings.encryption().isOn();
    for (String host : hosts) {
      PeerEncryption transport = PeerEncryption.probe(host, settings.network().meshPort());
      if (transport == PeerEncryption.PLAIN && encrypts) {
        return Optional.of(
            "the speaker at %s does not encrypt, and this one does: delete all speakers' pods at"
                    .formatted(host)
                + " once, which interrupts the addresses for several seconds, or turn encryption off again");
      }
      if (transport == PeerEncryption.ENCRYPTED && !encrypts) {
        return Optional.of(
            "the speaker at %s encrypts, and this one does not: set herald.encryption.secret, as"
                    .formatted(host)
                + " Herald's manifests do");
      }
      if (transport == PeerEncryption.ENCRYPTED) {
        // Skip the remaining hosts. This member encrypts as this speaker does, and all members of a
        // cluster are alike in that.
        return Optional.empty();
      }
    }
    return Optional.empty();
  }
}
