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
 * The speakers' key, and for a while the one before it. Pure: what holds follows from the time.
 *
 * <pre>
 *   made             since            until
 *   │ both accepted, │ both accepted, │ the new one alone
 *   │ the old used   │ the new used   │
 * </pre>
 *
 * @param newest the key that the speakers have or are about to use
 * @param previous the one before it
 * @param since when the newest is used first
 * @param until when the previous one is refused
 * @param authorities who signed the newest, unless it is self-signed
 */
public record Keyring(
    SpeakerKey newest,
    Optional<SpeakerKey> previous,
    Instant since,
    Instant until,
    List<X509Certificate> authorities) {

  /** Every speaker reads the Secret again within this time. */
  static final Duration SPREAD = Duration.ofMinutes(15);

  /**
   * How long the old key is accepted after its last use. With the five minutes that it may take
   * until somebody sees that the Secret was deleted, that makes half an hour.
   */
  private static final Duration GRACE = Duration.ofMinutes(9);

  /** The least that is left of the grace: the speakers do not all change in the same second. */
  private static final Duration LEAST_GRACE = Duration.ofMinutes(1);

  /** Most speakers read it again within this time; the others do when they are not understood. */
  private static final Duration LEAST_SPREAD = Duration.ofMinutes(6);

  private static final Duration RENEW_AFTER = Duration.ofDays(90);

  /** Clocks differ by less than this. */
  static final Duration CLOCKS = Duration.ofHours(1);

  private static final String KEY = "tls.key";
  private static final String CERTIFICATE = "tls.crt";
  private static final String AUTHORITIES = "ca.crt";
  private static final String PREVIOUS_KEY = "previous.key";
  private static final String PREVIOUS_CERTIFICATE = "previous.crt";

  /** Times, as in 2030-01-31T12:00:00Z. */
  private static final String SINCE = "since";

  private static final String PREVIOUS_UNTIL = "previous-until";

  public Keyring {
    authorities = List.copyOf(authorities);
  }

  /** Reads the files of a Secret, by name. The exception names the file at fault. */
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
      throw new IOException(name + ": \"" + text + "\" is no time like 2030-01-31T12:00:00Z", e);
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

  /** The files of a first key, in use from {@code since} on. */
  static Map<String, byte[]> first(Map<String, byte[]> made, Instant since) {
    Map<String, byte[]> files = new HashMap<>(made);
    files.put(SINCE, bytes(since));
    return files;
  }

  /** The files of the keyring that follows {@code old} and brings the key {@code made}. */
  static Map<String, byte[]> next(Map<String, byte[]> made, Map<String, byte[]> old, Instant now)
      throws IOException {
    Keyring before = read(old);
    Keyring after = before.followedBy(read(made), now);
    boolean wasUsed = after.previous.equals(Optional.of(before.newest));
    Map<String, byte[]> files = first(made, after.since);
    files.put(PREVIOUS_KEY, old.get(wasUsed ? KEY : PREVIOUS_KEY));
    files.put(PREVIOUS_CERTIFICATE, old.get(wasUsed ? CERTIFICATE : PREVIOUS_CERTIFICATE));
    files.put(PREVIOUS_UNTIL, bytes(after.until));
    return files;
  }

  private static byte[] bytes(Instant time) {
    return time.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Changes to the key of {@code next}. The previous key is then the one in use now: if the newest
   * is not in use yet, it never will be, and the key before it gets no more time than it had.
   */
  private Keyring followedBy(Keyring next, Instant now) {
    Instant since = now.plus(SPREAD);
    Instant until = since.plus(GRACE);
    if (!current(now).equals(newest)) {
      until = min(this.until, until);
      since = max(min(since, until.minus(LEAST_GRACE)), now.plus(LEAST_SPREAD));
      until = max(since.plus(LEAST_GRACE), until);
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
   * This keyring, as read after {@code before}. A key that somebody else issued comes without the
   * one before it, and does not wait until everybody accepts it.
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
   * Whether a key that was issued elsewhere replaces this one: it is newer, or a speaker made this
   * one. The nodes see an issued key at different times, and the last one must not bring back an
   * older key.
   */
  boolean givesWayTo(SpeakerKey issued) {
    X509Certificate own = newest.certificate();
    return !own.equals(issued.certificate())
        && (own.getIssuerX500Principal().equals(own.getSubjectX500Principal())
            || issued.certificate().getNotBefore().after(own.getNotBefore()));
  }

  /** Whether it is time for another key. A key for the far future was made by a wrong clock. */
  boolean isOld(Instant now) {
    return since.plus(RENEW_AFTER).isBefore(now) || since.isAfter(now.plus(CLOCKS));
  }

  /**
   * How long the keys that are used and accepted stay the same, up to {@code most}. A change of the
   * last second counts as one to come: whoever looked a moment ago may have missed it.
   */
  Duration unchangedFor(Instant now, Duration most) {
    return Stream.of(since, until)
        .filter(change -> previous.isPresent() && change.isAfter(now.minusSeconds(1)))
        .map(change -> Duration.between(now, max(now, change)))
        .reduce(most, (one, other) -> one.compareTo(other) < 0 ? one : other);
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
   * The certificates to accept now. An authority vouches for keys that were taken back as well. So
   * it counts only for a speaker that has just started, which does not know the others' key until
   * they change to the one that was issued last.
   */
  Set<X509Certificate> trusted(Instant now) {
    Set<X509Certificate> trusted = new LinkedHashSet<>();
    accepted(now).forEach(key -> trusted.add(key.certificate()));
    if (previous.isEmpty() && now.isBefore(since.plus(SPREAD.multipliedBy(2)))) {
      trusted.addAll(authorities);
    }
    return trusted;
  }
}
