package io.herald.bootstrap.keys;

import io.herald.kubernetes.pods.SharedFiles;
import io.herald.kubernetes.pods.SharedFiles.Content;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kubernetes Secret from which all speakers read their shared key. Any speaker creates the
 * Secret if it is missing, and rotates the key when it is old. If several try at once, the first
 * write wins.
 *
 * <p>A key from an external issuer is also copied into the Secret, so that speakers can communicate
 * while only some of their nodes have received that key.
 *
 * <p>If the Secret is corrupted, the speakers restore it and log what was wrong. If it cannot be
 * written when a rotation is due, they keep the current key and try again every few minutes. A
 * rotation is not postponed for speakers that cannot read the Secret, because a leaked key would
 * then stay valid. Deleting the Secret starts a rotation. Deleting it again during that rotation
 * extends the old key's validity by at most {@code Keyring.MIN_PROPAGATION} plus {@code
 * Keyring.MIN_GRACE}.
 */
final class SharedKeySecret implements KeySource {
  private static final Logger log = LoggerFactory.getLogger(SharedKeySecret.class);

  /** The speakers that are already running when this one starts. */
  interface RunningSpeakers {

    /**
     * Returns whether any other running speaker uses TLS, which means that a shared key exists
     * already.
     */
    boolean areEncrypting() throws IOException;
  }

  private final SharedFiles secret;
  private final Optional<KeyFolder> issuedKeys;
  private final RunningSpeakers others;
  private final KeyFolder cacheFolder;
  private @Nullable Map<String, byte[]> knownFiles;

  /**
   * Creates a key source that reads and writes {@code secret}.
   *
   * @param issuedKeys the directory with a key from an external issuer; empty if the speakers
   *     generate their key
   * @param folder this speaker's own directory, in which it caches the Secret
   */
  SharedKeySecret(
      SharedFiles secret, Optional<KeyFolder> issuedKeys, RunningSpeakers others, Path folder) {
    this.secret = secret;
    this.issuedKeys = issuedKeys;
    this.others = others;
    this.cacheFolder = new KeyFolder(folder.resolve("keys"));
  }

  @Override
  public Instant now() {
    return secret.now();
  }

  /**
   * Reads the keys from the Secret, after creating it or rotating the key if necessary. If the
   * container has restarted while the API server is down, it returns the keys that the previous
   * process cached.
   */
  @Override
  public Keyring read() throws IOException {
    boolean hasFallback = knownFiles == null && cacheFolder.exists();
    try {
      return readOrRotate(hasFallback ? secret.readQuickly() : secret.read());
    } catch (IOException e) {
      if (!hasFallback) {
        throw e;
      }
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the speakers' Secret cannot be read; using the cached keys");
      Keyring keyring = cacheFolder.read();
      // Remember the cached files as the Secret's last content. If the Secret turns out to be
      // deleted, it is then created again with the cached key as the previous one, which other
      // speakers may still use.
      knownFiles = cacheFolder.files();
      return keyring;
    }
  }

  private Keyring readOrRotate(Optional<Content> found) throws IOException {
    if (found.isEmpty()) {
      create();
    } else {
      Optional<Keyring> usable = validateOrRepair(found.get());
      if (usable.isPresent() && !rotate(usable.get(), found.get())) {
        return accept(found.get(), usable.get());
      }
    }
    Content content =
        secret.read().orElseThrow(() -> new IOException(secret + " was deleted just now"));
    return accept(content, Keyring.read(content.files()));
  }

  /**
   * Writes a new key to the Secret if a rotation is due, and returns whether the Secret has
   * changed, by this write or by another speaker's. A failure is only logged, so that a speaker can
   * start with the old key while the API server refuses writes.
   */
  private boolean rotate(Keyring keyring, Content content) {
    try {
      Optional<Map<String, byte[]>> next = successor(keyring, content);
      if (next.isPresent() && secret.replace(content, next.get())) {
        log.atInfo().addKeyValue("secret", secret).log("rotated the speakers' key");
      }
      return next.isPresent();
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("cannot rotate the speakers' key; keeping the current one");
      return false;
    }
  }

  private Keyring accept(Content content, Keyring keyring) {
    if (isChanged(content.files())) {
      cache(content.files());
    }
    knownFiles = content.files();
    return keyring;
  }

  /**
   * Saves the Secret's files on this node, for a restart without the API server. A failure, such as
   * a full disk, is only logged.
   */
  private void cache(Map<String, byte[]> files) {
    try {
      cacheFolder.write(files);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.toString())
          .log("cannot cache the speakers' keys: after a restart they need the API server");
    }
  }

  private boolean isChanged(Map<String, byte[]> files) {
    Map<String, byte[]> before = knownFiles;
    return before == null
        || !before.keySet().equals(files.keySet())
        || files.entrySet().stream()
            .anyMatch(file -> !Arrays.equals(file.getValue(), before.get(file.getKey())));
  }

  /**
   * Returns the keys in the Secret. If they are invalid, it overwrites the Secret with the last
   * valid keys or a new one, and returns an empty result. The repair is needed because a starting
   * speaker has no other source of keys.
   */
  private Optional<Keyring> validateOrRepair(Content content) throws IOException {
    try {
      return Optional.of(Keyring.read(content.files()));
    } catch (IOException e) {
      try {
        if (secret.replace(content, knownFiles == null ? firstKeyFiles() : knownFiles)) {
          log.atWarn()
              .addKeyValue("secret", secret)
              .addKeyValue("reason", e.getMessage())
              .log("the speakers' Secret was invalid; wrote a valid key to it");
        }
        return Optional.empty();
      } catch (IOException writeFailure) {
        e.addSuppressed(writeFailure);
        throw new IOException(
            "%s: %s; delete it, and the speakers create a new one"
                .formatted(secret, e.getMessage()),
            e);
      }
    }
  }

  private void create() throws IOException {
    // Create the Secret with a first key, or with a rotation if this speaker has read the Secret
    // before. Deleting the Secret is how an operator requests a new key.
    Map<String, byte[]> files =
        knownFiles == null ? firstKeyFiles() : Keyring.next(newKey(), knownFiles, now());
    if (secret.create(files)) {
      log.atInfo().addKeyValue("secret", secret).log("created a key for the speakers");
    }
  }

  private Map<String, byte[]> firstKeyFiles() throws IOException {
    // Do not generate a key while other speakers are running with one, because they would reject
    // it. A key from an external issuer is safe, because they have it too.
    if (issuedKeyFiles().isEmpty() && others.areEncrypting()) {
      throw new IOException(secret + " was deleted, and the running speakers will create it again");
    }
    return Keyring.first(newKey(), now().minus(Keyring.MAX_CLOCK_SKEW));
  }

  private Map<String, byte[]> newKey() throws IOException {
    Optional<Map<String, byte[]>> from = issuedKeyFiles();
    return from.isPresent()
        ? from.get()
        : KeyGenerator.generate(now().minus(Keyring.MAX_CLOCK_SKEW));
  }

  /**
   * Returns the files of the key from an external issuer. The result is empty if no issuer is
   * configured, or if the files are invalid, which is logged.
   */
  private Optional<Map<String, byte[]>> issuedKeyFiles() {
    if (issuedKeys.isEmpty()) {
      return Optional.empty();
    }
    try {
      Map<String, byte[]> files = issuedKeys.get().files();
      Keyring.read(files);
      return Optional.of(files);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("folder", issuedKeys.get())
          .addKeyValue("reason", e.getMessage())
          .log("ignoring the key that was issued for the speakers: it is invalid");
      return Optional.empty();
    }
  }

  /**
   * Returns the Secret's new files if a rotation is due, because the key is old or an external
   * issuer has supplied a newer one.
   */
  private Optional<Map<String, byte[]>> successor(Keyring keyring, Content content)
      throws IOException {
    Optional<Map<String, byte[]>> next = issuedKeyFiles();
    boolean isDue =
        next.isPresent()
            ? keyring.isReplacedBy(Keyring.read(next.get()).newest())
            : keyring.isDueForRotation(now());
    return isDue ? Optional.of(Keyring.next(newKey(), content.files(), now())) : Optional.empty();
  }
}
