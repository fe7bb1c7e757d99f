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
 * The speakers' key and, during a rotation, the previous one. The caller supplies the time.
 *
 * <pre>
 *   created          since            until
 *   │ both accepted, │ both accepted, │ only the new key
 *   │ old key used   │ new key used   │
 * </pre>
 *
 * @param newest the key that the speakers have or are about to use
 * @param previous the key that it replaces
 * @param since when the newest key is first used
 * @param until when the previous key expires
 * @param authorities the CAs of the newest key, unless it is self-signed
 */
public record Keyring(
    SpeakerKey newest,
    Optional<SpeakerKey> previous,
    Instant since,
    Instant until,
    List<X509Certificate> authorities) {

  /** The propagation time of a new key: every speaker rereads the Secret within this time. */
  static final Duration PROPAGATION = Duration.ofMinutes(15);

  /**
   * How long the old key is accepted after its last use. Noticing a deleted Secret takes up to five
   * minutes, so a whole rotation takes less than half an hour.
   */
  private static final Duration GRACE = Duration.ofMinutes(9);

  /** The speakers do not all switch keys at the same instant. */
  private static final Duration MIN_GRACE = Duration.ofMinutes(1);

  /** Most speakers reread the Secret within this time, and the rest when a handshake fails. */
  private static final Duration MIN_PROPAGATION = Duration.ofMinutes(6);

  private static final Duration RENEW_AFTER = Duration.ofDays(90);

  static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

  private static final String KEY = "tls.key";
  private static final String CERTIFICATE = "tls.crt";
  private static final String AUTHORITIES = "ca.crt";
  private static final String PREVIOUS_KEY = "previous.key";
  private static final String PREVIOUS_CERTIFICATE = "previous.crt";

  /** These two files contain timestamps such as 2030-01-31T12:00:00Z. */
  private static final String SINCE = "since";

  private static final String PREVIOUS_UNTIL = "previous-until";

  public Keyring {
    authorities = List.copyOf(authorities);
  }

  /** Parses the files of a Secret. The exception names the invalid file. */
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

  /** Returns the files for a first key, which is used from {@code since} on. */
  static Map<String, byte[]> first(Map<String, byte[]> generated, Instant since) {
    Map<String, byte[]> files = new HashMap<>(generated);
    files.put(SINCE, bytes(since));
    return files;
  }

  /** Returns the keyring files for a rotation from {@code old} to the key {@code generated}. */
  static Map<String, byte[]> next(
      Map<String, byte[]> generated, Map<String, byte[]> old, Instant now) throws IOException {
    Keyring before = read(old);
    Keyring after = before.followedBy(read(generated), now);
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
   * Rotates to the key of {@code next}. The key in use becomes the previous key. If a rotation is
   * still pending, its key is dropped, and the old key keeps its expiry time where possible.
   */
  private Keyring followedBy(Keyring next, Instant now) {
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
   * Combines this keyring with the one read before it. An externally issued key comes without its
   * predecessor and without a propagation delay, so both are added here.
   */
  Keyring after(Keyring before, Instant now) {
    if (previous.isPresent()) {
      return this;
    }
    return newest.equals(before.newest)
        ? new Keyring(newest, before.previous, before.since, before.until, authorities)
        : before.followedBy(this, now);
  }

  /**
   * Returns whether an externally issued key replaces this one, because it is newer or this one is
   * self-signed. Nodes see an issued key at different times, and must not restore an older one.
   */
  boolean isReplacedBy(SpeakerKey issued) {
    X509Certificate own = newest.certificate();
    return !own.equals(issued.certificate())
        && (own.getIssuerX500Principal().equals(own.getSubjectX500Principal())
            || issued.certificate().getNotBefore().after(own.getNotBefore()));
  }

  /** Returns whether rotation is due. A start in the far future comes from a wrong clock. */
  boolean isOld(Instant now) {
    return since.plus(RENEW_AFTER).isBefore(now) || since.isAfter(now.plus(MAX_CLOCK_SKEW));
  }

  /**
   * Returns the time until the used or accepted keys change, up to {@code limit}. A change in the
   * last second counts as due now, because the caller may have just missed it.
   */
  Duration unchangedFor(Instant now, Duration limit) {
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

  /**
   * Returns the certificates to accept now. A CA also validates revoked keys, so it is trusted only
   * while a key is new and its predecessor, which other speakers may still use, is unknown.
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
