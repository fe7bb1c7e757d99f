package io.herald.placement.routes;

import io.herald.model.api.PasswordAnswer;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication;
import io.herald.model.routing.Neighbors;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the passwords of BGP sessions. If the password in a BGPPeer or in its Secret becomes
 * unusable, or the Secret cannot be read, the BGPPeer keeps its previous password, so that an
 * established session stays up. Not thread-safe.
 */
public final class Passwords {
  /**
   * The number of unanswered reads after which a Secret counts as unreadable. Routes are held back
   * until each Secret has been read or has reached this limit.
   */
  private static final int MAX_UNANSWERED = 3;

  private final Map<String, Integer> unanswered = new HashMap<>();

  private final Map<String, String> passwordsBySecret = new HashMap<>();

  private final Map<String, String> problems = new HashMap<>();

  /**
   * The password that was last sent to the speakers for each BGPPeer, by the BGPPeer's name. The
   * value is empty for a session without a password.
   */
  private final Map<String, Optional<Authentication>> published = new HashMap<>();

  /** Returns the names of the Secrets that contain the passwords of these BGPPeers. */
  public static Set<String> secrets(Collection<BgpPeer> peers) {
    Set<String> names = new HashSet<>();
    peers.forEach(peer -> secret(peer).ifPresent(names::add));
    return names;
  }

  private static Optional<String> secret(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof Authentication.Secret secret
        ? Optional.of(secret.name())
        : Optional.empty();
  }

  /**
   * Records the passwords that this allocator or the previous one has sent to the speakers. They
   * are the fallback for a BGPPeer whose current password is unknown or unusable.
   */
  public void remember(Neighbors neighbors) {
    published.clear();
    neighbors.peers().stream()
        .map(Neighbors.PeerOfNodes::peer)
        .filter(peer -> !hasUnusable(peer))
        .forEach(peer -> published.put(peer.name(), peer.authentication()));
  }

  /**
   * Returns whether the BGPPeer's {@code spec.password} is one that FRR cannot use. A usable
   * password has 1 to 80 printable ASCII characters and no spaces.
   */
  public static boolean hasUnusable(BgpPeer peer) {
    return peer.authentication().orElse(null) instanceof Authentication.Password password
        && !password.isUsable();
  }

  /**
   * Stores the result of reading a password from the named Secret, and returns whether the password
   * or the Secret's problem has changed. A failed read does not erase a password that was read
   * earlier.
   */
  public boolean update(String secret, PasswordAnswer answer) {
    if (answer.password().isPresent()) {
      String password = answer.password().get();
      return problems.remove(secret) != null
          | !password.equals(passwordsBySecret.put(secret, password));
    }
    if (answer.problem().isEmpty()
        && !wereRead(List.of(secret))
        && unanswered.merge(secret, 1, Integer::sum) >= MAX_UNANSWERED) {
      problems.put(secret, "the API server does not answer requests for Secret \"" + secret + "\"");
      return true;
    }
    return !answer.problem().isEmpty()
        && !answer.problem().equals(problems.put(secret, answer.problem()));
  }

  /**
   * Returns whether the API server has answered a read of each of these Secrets, with either a
   * password or an error, or has left {@link #MAX_UNANSWERED} reads unanswered.
   */
  public boolean wereRead(Collection<String> secrets) {
    return secrets.stream()
        .allMatch(name -> passwordsBySecret.containsKey(name) || problems.containsKey(name));
  }

  /**
   * Returns the reason why no password could be read from the BGPPeer's Secret, or empty if the
   * last read succeeded or the BGPPeer has no Secret.
   */
  public Optional<String> problem(BgpPeer peer) {
    return secret(peer).map(problems::get);
  }

  /**
   * Returns the BGPPeer with the password that its sessions should use. That is its current
   * password, or the one last sent to the speakers if the current one is unknown or unusable.
   * Returns empty if the BGPPeer needs a password and neither is available.
   */
  public Optional<BgpPeer> complete(BgpPeer peer) {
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
