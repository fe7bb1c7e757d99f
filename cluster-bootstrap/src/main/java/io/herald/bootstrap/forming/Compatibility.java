package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.StatusCodes;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.connections.PeerHttpClient;
import io.herald.bootstrap.keys.PeerEncryption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this speaker can communicate with the cluster that it is about to join. It cannot
 * if only one side encrypts, or if the cluster runs a release before 0.0.2. The speaker then stays
 * outside and logs the reason, so that a rolling update stops at the first node.
 */
final class Compatibility {
  private static final Logger log = LoggerFactory.getLogger(Compatibility.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int MAX_RESPONSE_BYTES = 16 << 10;

  /**
   * The path of the status page. Releases before 0.0.2 answer it with 404, which is how they are
   * recognized.
   */
  private static final String STATUS_PAGE = "/herald/ui/";

  private static final String UPGRADE_ADVICE =
      ": install version 0.0.2 with its own manifests on every node first, then this version"
          + " (docs/upgrade.md)";

  private final BootstrapSettings settings;
  private final PeerHttpClient http;
  private volatile String lastReason = "";

  Compatibility(ActorSystem system, BootstrapSettings settings) {
    this.settings = settings;
    http = new PeerHttpClient(system, settings.network().managementPort(), TIMEOUT, Set.of());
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
            "the speaker at " + host + " does not encrypt, and this one does" + UPGRADE_ADVICE);
      }
      if (transport == PeerEncryption.ENCRYPTED && !encrypts) {
        return Optional.of(
            "the speaker at %s encrypts, and this one does not: set herald.encryption.secret, as"
                    .formatted(host)
                + " Herald's manifests do");
      }
      if (transport == PeerEncryption.PLAIN && lacksStatusPage(host)) {
        return Optional.of(
            "the speaker at " + host + " runs a release that is too old" + UPGRADE_ADVICE);
      }
      if (transport == PeerEncryption.ENCRYPTED) {
        // Skip the remaining hosts. This member encrypts as this speaker does, and all members of a
        // cluster are alike in that.
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  private boolean lacksStatusPage(String host) {
    return http
        .fetch(List.of(host), HttpRequest.GET(STATUS_PAGE), MAX_RESPONSE_BYTES)
        .values()
        .stream()
        .anyMatch(response -> response.message().status().equals(StatusCodes.NOT_FOUND));
  }
}
