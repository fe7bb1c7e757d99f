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
 * The Secret from which all speakers read their keys. Any speaker creates it if it is missing, and
 * rotates an old key; the first write wins. Externally issued keys also go through the Secret, so
 * that speakers can communicate while only some of them have the issued key.
 */
final class SharedSecret implements KeySource {
  private static final Logger log = LoggerFactory.getLogger(SharedSecret.class);

  /** The other speakers that are running when this one starts. */
  interface Others {

    /** Returns whether any of them encrypts, and therefore has a key. */
    boolean areEncrypting() throws IOException;
  }

  private final SharedFiles secret;
  private final Optional<KeyFolder> issuedKeys;
  private final Others others;
  private final Path folder;
  private final KeyFolder copy;
  private @Nullable Map<String, byte[]> knownFiles;

  /**
   * Creates the source.
   *
   * @param issuedKeys the directory with external keys; empty if the speakers generate them
   * @param folder this speaker's directory, in which it caches the Secret
   */
  SharedSecret(SharedFiles secret, Optional<KeyFolder> issuedKeys, Others others, Path folder) {
    this.secret = secret;
    this.issuedKeys = issuedKeys;
    this.others = others;
    this.folder = folder;
    this.copy = new KeyFolder(folder.resolve("keys"));
  }

  @Override
  public Instant now() {
    return secret.now();
  }

  /** Falls back to the cached keys if the container restarts while the API server is down. */
  @Override
  public Keyring read() throws IOException {
    boolean hasFallback = knownFiles == null && copy.exists();
    try {
      return readOrRotate(hasFallback ? secret.readQuickly() : secret.read());
    } catch (IOException e) {
      if (!hasFallback) {
        throw e;
      }
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the speakers' Secret cannot be read; using the cached keys");
      Keyring keyring = copy.read();
      // If the Secret turns out to be deleted, this causes a rotation instead of a first key.
      knownFiles = copy.files();
      return keyring;
    }
  }

  private Keyring readOrRotate(Optional<Content> found) throws IOException {
    if (found.isEmpty()) {
      create();
    } else {
      Optional<Keyring> usable = usable(found.get());
      if (usable.isPresent() && !rotate(usable.get(), found.get())) {
        return accept(found.get(), usable.get());
      }
    }
    Content content =
        secret.read().orElseThrow(() -> new IOException(secret + " was deleted just now"));
    return accept(content, Keyring.read(content.files()));
  }

  /**
   * Rotates the key if that is due, and returns whether the Secret has changed. A failure leaves
   * the keys usable, so that a speaker can start while the API server refuses writes.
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

  /** Caches the keys. A failure, such as a full disk, does not prevent their use. */
  private void cache(Map<String, byte[]> files) {
    try {
      copy.write(files);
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
   * Returns the keys in the Secret. If they are invalid, it restores the last valid ones, because a
   * starting speaker has no other source of keys.
   */
  private Optional<Keyring> usable(Content content) throws IOException {
    try {
      return Optional.of(Keyring.read(content.files()));
    } catch (IOException e) {
      try {
        if (secret.replace(content, knownFiles == null ? first() : knownFiles)) {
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
    // If the Secret existed before, it was deleted to request a rotation.
    Map<String, byte[]> files =
        knownFiles == null ? first() : Keyring.next(newKey(), knownFiles, now());
    if (secret.create(files)) {
      log.atInfo().addKeyValue("secret", secret).log("created a key for the speakers");
    }
  }

  private Map<String, byte[]> first() throws IOException {
    // Running speakers would reject a new first key, unless it was issued to them as well.
    if (issued().isEmpty() && others.areEncrypting()) {
      throw new IOException(secret + " was deleted, and the running speakers will create it again");
    }
    return Keyring.first(newKey(), now().minus(Keyring.MAX_CLOCK_SKEW));
  }

  private Map<String, byte[]> newKey() throws IOException {
    Optional<Map<String, byte[]>> from = issued();
    return from.isPresent()
        ? from.get()
        : KeytoolGenerator.generate(now().minus(Keyring.MAX_CLOCK_SKEW), folder);
  }

  /** Returns the externally issued key, if it is valid. */
  private Optional<Map<String, byte[]>> issued() {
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

  /** Returns the files that replace these keys, if rotation is due. */
  private Optional<Map<String, byte[]>> successor(Keyring keyring, Content content)
      throws IOException {
    Optional<Map<String, byte[]>> next = issued();
    boolean isOld =
        next.isPresent()
            ? keyring.isReplacedBy(Keyring.read(next.get()).newest())
            : keyring.isOld(now());
    return isOld ? Optional.of(Keyring.next(newKey(), content.files(), now())) : Optional.empty();
  }
}
