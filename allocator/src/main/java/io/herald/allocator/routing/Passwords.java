package io.herald.allocator.routing;

import io.herald.model.api.PasswordAnswer;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.routing.Neighbors;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The passwords of BGP sessions. A neighbor keeps its previous password while its BGPPeer or the
 * Secret has no usable one, so that an established session stays up. Not thread-safe.
 */
final class Passwords {

  /** The passwords that were read, by the name of the Secret. */
  private final Map<String, String> passwordsBySecret = new HashMap<>();

  private final Map<String, String> problems = new HashMap<>();

  /** The authentication that was last sent to the speakers, by the name of the BGPPeer. */
  private final Map<String, Optional<Authentication>> published = new HashMap<>();

  /** The names of the Secrets that these neighbors need. */
  static Set<String> secrets(Collection<BgpPeer> peers) {
    Set<String> names = new HashSet<>();
    peers.forEach(peer -> secret(peer).ifPresent(names::add));
    return names;
  }

  private static Optional<String> secret(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof Authentication.Secret secret
        ? Optional.of(secret.name())
        : Optional.empty();
  }

  /** Records the passwords that the speakers have, from this term or an earlier one. */
  void remember(Neighbors neighbors) {
    published.clear();
    neighbors.peers().stream()
        .map(Neighbors.PeerOfNodes::peer)
        .filter(peer -> !hasUnusable(peer))
        .forEach(peer -> published.put(peer.name(), peer.authentication()));
  }

  /** Whether the BGPPeer itself has a password that no session can have. */
  static boolean hasUnusable(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof Authentication.Password password
        && !password.isUsable();
  }

  /** Handles the API server's response, and returns whether it has changed. */
  boolean update(String secret, PasswordAnswer answer) {
    if (answer.password().isPresent()) {
      String password = answer.password().get();
      return problems.remove(secret) != null
          | !password.equals(passwordsBySecret.put(secret, password));
    }
    return !answer.problem().isEmpty()
        && !answer.problem().equals(problems.put(secret, answer.problem()));
  }

  /** Whether a read of each of these Secrets has completed, successfully or not. */
  boolean wereRead(Collection<String> secrets) {
    return secrets.stream()
        .allMatch(name -> passwordsBySecret.containsKey(name) || problems.containsKey(name));
  }

  /** Returns the problem with the neighbor's Secret, if it has one. */
  Optional<String> problem(BgpPeer peer) {
    return secret(peer).map(problems::get);
  }

  /** Returns the neighbor with its current or last password; empty if neither is usable. */
  Optional<BgpPeer> complete(BgpPeer peer) {
    Optional<String> secret = secret(peer);
    if (secret.isEmpty() && !hasUnusable(peer)) {
      return Optional.of(peer);
    }
    return secret
        .map(passwordsBySecret::get)
        .map(peer::withPassword)
        .or(() -> Optional.ofNullable(published.get(peer.name())).map(peer::with));
  }
}
