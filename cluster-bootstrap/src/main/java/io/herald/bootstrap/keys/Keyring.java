package io.herald.bootstrap.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The key that all speakers share and, during a rotation, the previous key. A new key is accepted
 * for a while before it is used, and the old key for a while afterwards, so that speakers that read
 * the change at different times can still communicate. The caller supplies the time.
 *
 * <pre>
 *   created          since            until
 *   │ both accepted, │ both accepted, │ only the new key
 *   │ old key used   │ new key used   │
 * </pre>
 *
 * @param newest the key that the speakers use or are about to use
 * @param previous the key that {@code newest} replaces
 * @param since when the speakers start to use {@code newest}
 * @param until when the speakers stop accepting {@code previous}
 * @param authorities the CA certificates from {@code ca.crt}
 */
public record Keyring(
    SpeakerKey newest,
    Optional<SpeakerKey> previous,
    Instant since,
    Instant until,
    List<X509Certificate> authorities) {

  /**
   * The time from creating a new key until the speakers start to use it. Every speaker rereads the
   * Secret, and so accepts the key, within this time.
   */
  static final Duration PROPAGATION = Duration.ofMinutes(15);

  /**
   * How long the old key is still accepted after the speakers have switched to a new one. The value
   * keeps the replacement of a leaked key under half an hour. The replacement takes up to {@code
   * SpeakerKeys.READ_INTERVAL} to detect that the Secret was deleted, then {@link #PROPAGATION},
   * and then this time.
   */
  private static final Duration GRACE = Duration.ofMinutes(9);

  /**
   * The minimum time for which the old key is still accepted after the switch to a new one, even if
   * the rotation is shortened. The speakers do not all switch at the same instant.
   */
  private static final Duration MIN_GRACE = Duration.ofMinutes(1);

  /**
   * The minimum time from creating a new key until it is used, if the previous rotation has not
   * finished yet. Such a second rotation is shortened, so that it does not keep the old key valid
   * for long. Most speakers reread the Secret within this time, and the rest do so when a TLS
   * handshake fails.
   */
  private static final Duration MIN_PROPAGATION = Duration.ofMinutes(6);

  private static final Duration RENEW_AFTER = Duration.ofDays(90);

  static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

  private static final String KEY = "tls.key";
  private static final String CERTIFICATE = "tls.crt";
  private static final String AUTHORITIES = "ca.crt";
  private static final String PREVIOUS_KEY = "previous.key";
  private static final String PREVIOUS_CERTIFICATE = "previous.crt";

  /**
   * The name of the Secret's file that says when the newest key is first used. Like {@link
   * #PREVIOUS_UNTIL}, it contains a timestamp such as 2030-01-31T12:00:00Z.
   */
  private static final String SINCE = "since";

  private static final String PREVIOUS_UNTIL = "previous-until";

  public Keyring {
    authorities = List.copyOf(authorities);
  }

  /**
   * Parses a keyring from the files of a Secret, given by name.
   *
   * @throws IOException if a file is missing or invalid; the message names the file
   */
  public static Keyring read(Map<String, byte[]> files) throws IOException {
    SpeakerKey newest = key(files, KEY, CERTIFICATE);
    Optional<SpeakerKey> previous =
        files.containsKey(PREVIOUS_KEY)
            ? Optional.of(key(files, PREVIOUS_KEY, PREVIOUS_CERTIFICATE))
            : Optional.empty();
    Instant since = time(files, SINCE).orElse(newest.certificate().getNotBefore().toInstant());
    return new Keyring(
        newest,
        previous,
        since,
        time(files, PREVIOUS_UNTIL).orElse(since.plus(GRACE)),
        SpeakerKey.certificates(files.getOrDefault(AUTHORITIES, new byte[0])));
  }

  private static Optional<Instant> time(Map<String, byte[]> files, String name) throws IOException {
    byte[] file = files.getOrDefault(name, new byte[0]);
    String text = new String(file, StandardCharsets.UTF_8).strip();
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
    } catch (DateTimeParseException e) {
      throw new IOException(
          name + ": \"" + text + "\" is not a timestamp such as 2030-01-31T12:00:00Z", e);
    }
  }

  private static SpeakerKey key(Map<String, byte[]> files, String key, String certificate)
      throws IOException {
    for (String name : List.of(key, certificate)) {
      if (!files.containsKey(name)) {
        throw new IOException("there is no " + name);
      }
    }
    try {
      return SpeakerKey.read(files.get(key), files.get(certificate));
    } catch (IOException e) {
      throw new IOException(certificate + " and " + key + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns the Secret's files for a key without a predecessor: the key files in {@code generated},
   * and a file that says that the key is used from {@code since} on.
   */
  static Map<String, byte[]> first(Map<String, byte[]> generated, Instant since) {
    Map<String, byte[]> files = new HashMap<>(generated);
    files.put(SINCE, bytes(since));
    return files;
  }

  /**
   * Returns the Secret's files for a rotation that starts now. {@code generated} has the files of
   * the new key, and {@code old} has the Secret's current files.
   */
  static Map<String, byte[]> next(
      Map<String, byte[]> generated, Map<String, byte[]> old, Instant now) throws IOException {
    Keyring before = read(old);
    Keyring after = before.rotatedTo(read(generated), now);
    boolean wasUsed = after.previous.equals(Optional.of(before.newest));
    Map<String, byte[]> files = first(generated, after.since);
    files.put(PREVIOUS_KEY, old.get(wasUsed ? KEY : PREVIOUS_KEY));
    files.put(PREVIOUS_CERTIFICATE, old.get(wasUsed ? CERTIFICATE : PREVIOUS_CERTIFICATE));
    files.put(PREVIOUS_UNTIL, bytes(after.until));
    return files;
  }

  private static byte[] bytes(Instant time) {
    return time.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns the keyring for a rotation that starts now, from the key in use to the newest key of
   * {@code next}. If an earlier rotation is still pending, its unused key is dropped. The key in
   * use then keeps its expiry time where possible, so that repeated rotations do not keep a leaked
   * key valid.
   */
  private Keyring rotatedTo(Keyring next, Instant now) {
    Instant since = now.plus(PROPAGATION);
    Instant until = since.plus(GRACE);
    if (!current(now).equals(newest)) {
      until = min(this.until, until);
      since = max(min(since, until.minus(MIN_GRACE)), now.plus(MIN_PROPAGATION));
      until = max(since.plus(MIN_GRACE), until);
    }
    return new Keyring(next.newest, Optional.of(current(now)), since, until, next.authorities);
  }

  private static Instant min(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private static Instant max(Instant one, Instant other) {
    return one.isBefore(other) ? other : one;
  }

  /**
   * Returns this newly read keyring, with a previous key added if it has none. {@code before} is
   * the keyring that the speaker has used so far. This is needed because an external issuer
   * overwrites the key files without keeping the old key. If the key has changed, the result has
   * the old key as the previous one, and delays the use of the new key until all speakers have had
   * time to read it.
   */
  Keyring completedFrom(Keyring before, Instant now) {
    if (previous.isPresent()) {
      return this;
    }
    return newest.equals(before.newest)
        ? new Keyring(newest, before.previous, before.since, before.until, authorities)
        : before.rotatedTo(this, now);
  }

  /**
   * Returns whether a key from an external issuer should replace this keyring's newest key. It
   * should if its certificate is newer, or if the keyring's certificate is self-signed. Nodes
   * receive an issued key at different times, and a node that still has the older one must not
   * restore it.
   */
  boolean isReplacedBy(SpeakerKey issued) {
    X509Certificate own = newest.certificate();
    return !own.equals(issued.certificate())
        && (own.getIssuerX500Principal().equals(own.getSubjectX500Principal())
            || issued.certificate().getNotBefore().after(own.getNotBefore()));
  }

  /**
   * Returns whether the key is due for rotation, because it has been in use for {@link
   * #RENEW_AFTER}. A key whose first use is more than {@link #MAX_CLOCK_SKEW} in the future is due
   * too, because it was dated by a wrong clock.
   */
  boolean isDueForRotation(Instant now) {
    return since.plus(RENEW_AFTER).isBefore(now) || since.isAfter(now.plus(MAX_CLOCK_SKEW));
  }

  /**
   * Returns the time until the speakers switch to the new key or stop accepting the old one, but at
   * most {@code limit}. The result is zero if that happened within the last second, because the
   * caller may have just missed it.
   */
  Duration timeUntilNextChange(Instant now, Duration limit) {
    return Stream.of(since, until)
        .filter(change -> previous.isPresent() && change.isAfter(now.minusSeconds(1)))
        .map(change -> Duration.between(now, max(now, change)))
        .reduce(limit, (duration, other) -> duration.compareTo(other) < 0 ? duration : other);
  }

  public SpeakerKey current(Instant now) {
    return now.isBefore(since) ? previous.orElse(newest) : newest;
  }

  List<SpeakerKey> accepted(Instant now) {
    List<SpeakerKey> keys = new ArrayList<>(List.of(newest));
    previous.filter(key -> now.isBefore(until)).ifPresent(keys::add);
    return keys;
  }

  /** Returns the newest key and the one that it replaces, even if that is no longer accepted. */
  List<SpeakerKey> newestAndPrevious() {
    return Stream.concat(Stream.of(newest), previous.stream()).toList();
  }

  /**
   * Returns the certificates that TLS trusts at {@code now}. These are normally only those of the
   * accepted keys, because trusting their CA would also admit revoked keys. If this speaker does
   * not know the previous key, it also trusts the CA until the newest key has been in use for twice
   * {@link #PROPAGATION}, because other speakers may still use the previous key.
   */
  Set<X509Certificate> trusted(Instant now) {
    Set<X509Certificate> trusted = new LinkedHashSet<>();
    accepted(now).forEach(key -> trusted.add(key.certificate()));
    if (previous.isEmpty() && now.isBefore(since.plus(PROPAGATION.multipliedBy(2)))) {
      trusted.addAll(authorities);
    }
    return trusted;
  }
}
