package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.herald.bootstrap.testing.Keys;
import io.herald.kubernetes.pods.SharedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
@Tag("slow")
class SharedKeySecretTest {
  private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");

  @TempDir private Path folder;
  private final Server server = new Server();

  private SharedKeySecret speaker(String name) {
    return new SharedKeySecret(
        server, Optional.empty(), () -> server.runningEncrypt, folder.resolve(name));
  }

  @Test
  void read_noSecret_createsOneSharedKey_usedImmediately() throws IOException {
    Keyring one = speaker("one").read();
    Keyring two = speaker("two").read();

    assertThat(two.newest()).isEqualTo(one.newest());
    assertThat(one.current(NOW)).isEqualTo(one.newest());
  }

  @Test
  void token_isWrittenOnlyWhenMissingOrChanged_andAfterAnOutage() {
    var published = new TokenSecret(server);
    server.down = true;
    published.publish("aa");
    assertThat(server.files).isEmpty();

    server.down = false;
    published.publish("aa");
    published.publish("aa");
    assertThat(server.files.orElseThrow().version()).isEqualTo("1");

    published.publish("bb");
    assertThat(server.files.orElseThrow().files()).containsOnlyKeys("token");
    assertThat(server.files.orElseThrow().files().get("token")).asString().isEqualTo("bb");
  }

  @Test
  void read_twoSpeakersCreateAKeyAtOnce_theFirstOneWins() throws IOException {
    server.beforeCreate =
        () -> server.files = Optional.of(new SharedFiles.Content(Keys.FIRST, "1"));

    assertThat(speaker("late").read().newest()).isEqualTo(Keyring.read(Keys.FIRST).newest());
  }

  @Test
  void read_keyIsThreeMonthsOld_isReplaced_andStaysUntilTheNextIsKnown() throws IOException {
    Keyring first = speaker("one").read();

    Instant later = NOW.plus(Duration.ofDays(91));
    server.now = later;
    Keyring next = speaker("one").read();

    assertThat(next.newest()).isNotEqualTo(first.newest());
    assertThat(next.current(later)).isEqualTo(first.newest());
    assertThat(next.current(later.plus(Keyring.PROPAGATION))).isEqualTo(next.newest());
    assertThat(speaker("two").read().newest()).isEqualTo(next.newest());
  }

  @Test
  void read_rotationIsDueButWritesAreRefused_startsWithTheOldKey() throws IOException {
    Keyring first = speaker("one").read();
    server.now = NOW.plus(Duration.ofDays(91));
    server.refusesWrites = true;
    SharedKeySecret rebooted = speaker("rebooted");

    assertThat(rebooted.read()).isEqualTo(first);
    assertThat(withIssuedKey(Keys.SECOND).read()).isEqualTo(first);

    server.refusesWrites = false;
    assertThat(rebooted.read().newest()).isNotEqualTo(first.newest());
  }

  /** Deleting the Secret is the way to replace a leaked key. */
  @Test
  void read_deleted_createsAnotherKey_andAcceptsTheOldOneForAWhile() throws IOException {
    SharedKeySecret speaker = speaker("one");
    Keyring first = speaker.read();
    server.files = Optional.empty();

    Keyring next = speaker.read();

    assertThat(next.current(NOW)).isEqualTo(first.newest());
    assertThat(next.accepted(NOW.plus(Keyring.PROPAGATION.multipliedBy(2))))
        .containsExactly(next.newest())
        .doesNotContain(first.newest());
  }

  /**
   * Otherwise the starting speaker and the running speakers would each use a key that the other
   * side does not know.
   */
  @Test
  void read_deleted_startingSpeakerWaitsForTheKeyOfRunningSpeakers() throws IOException {
    SharedKeySecret running = speaker("running");
    Keyring first = running.read();
    server.files = Optional.empty();
    server.runningEncrypt = true;
    SharedKeySecret starting = speaker("starting");

    assertThatIOException()
        .isThrownBy(starting::read)
        .withMessage("the Secret was deleted, and the running speakers will create it again");
    running.read();

    assertThat(starting.read().current(NOW)).isEqualTo(first.newest());
  }

  @Test
  void read_serverIsDown_restartedSpeakerContinues_newSpeakerWaits() throws IOException {
    Keyring known = speaker("one").read();
    server.down = true;

    assertThat(speaker("one").read().newest()).isEqualTo(known.newest());
    assertThatIOException().isThrownBy(() -> speaker("new").read()).withMessage("no answer");
  }

  /** The running speakers could not use a Secret that does not include their current key. */
  @Test
  void read_deletedAfterAStartWithoutTheServer_acceptsTheOldKeyForAWhile() throws IOException {
    Keyring first = speaker("one").read();
    server.down = true;
    SharedKeySecret again = speaker("one");
    again.read();
    server.down = false;
    server.files = Optional.empty();

    Keyring next = again.read();

    assertThat(next.newest()).isNotEqualTo(first.newest());
    assertThat(next.current(NOW)).isEqualTo(first.newest());
  }

  @Test
  void read_cacheCannotBeWritten_stillHasTheKeys() throws IOException {
    server.files = Optional.of(new SharedFiles.Content(Keys.FIRST, "1"));
    // A file takes the place of the folder.
    Files.writeString(Files.createDirectory(folder.resolve("full")).resolve("keys"), "");

    server.now = Keys.THEN;
    assertThat(speaker("full").read().newest()).isEqualTo(Keyring.read(Keys.FIRST).newest());
  }

  /** The next speaker that starts has no other source for the keys. */
  @Test
  void read_invalidSecret_isIgnored_andThePreviousContentIsRestored() throws IOException {
    SharedKeySecret running = speaker("running");
    Keyring known = running.read();
    Map<String, byte[]> mixed = new HashMap<>(Keys.FIRST);
    mixed.put("tls.key", Keys.SECOND.get("tls.key"));

    for (Map<String, byte[]> useless : List.of(Map.of("password", new byte[1]), mixed)) {
      server.files = Optional.of(new SharedFiles.Content(useless, "7"));
      server.runningEncrypt = true;
      assertThatIOException()
          .isThrownBy(() -> speaker("starting" + useless.size()).read())
          .withMessageStartingWith("the Secret: t")
          .withMessageEndingWith("; delete it, and the speakers create a new one");

      assertThat(running.read()).isEqualTo(known);
      assertThat(speaker("starting" + useless.size()).read()).isEqualTo(known);
    }
  }

  @Test
  void read_invalidSecret_andNoSpeakerHasAKey_createsOne() throws IOException {
    server.files = Optional.of(new SharedFiles.Content(Map.of("password", new byte[1]), "1"));

    Keyring one = speaker("one").read();

    assertThat(speaker("two").read()).isEqualTo(one);
  }

  private SharedKeySecret withIssuedKey(Map<String, byte[]> issued) throws IOException {
    Path mounted = Files.createTempDirectory(folder, "mounted");
    return new SharedKeySecret(
        server,
        Optional.of(new KeyFolder(Keys.write(mounted, issued))),
        () -> server.runningEncrypt,
        folder.resolve(mounted.getFileName() + "-state"));
  }

  /** The speakers get the issued key one after another, and can all communicate in the meantime. */
  @Test
  void read_issuedKeyAfterAGeneratedOne_isUsedWhenAllSpeakersKnowIt() throws IOException {
    SharedKeySecret other = speaker("other");
    Keyring before = other.read();

    Keyring next = withIssuedKey(Keys.SECOND).read();

    assertThat(next.newest()).isEqualTo(Keyring.read(Keys.SECOND).newest());
    assertThat(next.current(NOW)).isEqualTo(before.newest());
    assertThat(next.current(NOW.plus(Keyring.PROPAGATION))).isEqualTo(next.newest());
    assertThat(other.read()).isEqualTo(next);
    assertThat(withIssuedKey(Keys.SECOND).read()).isEqualTo(next);
  }

  /** This also applies if running speakers have the issued key and do not know of a Secret. */
  @Test
  void read_issuedKeyAndNoSecret_isUsedAtOnce() throws IOException {
    server.runningEncrypt = true;
    Keyring keyring = withIssuedKey(Keys.SECOND).read();
    assertThat(keyring.current(NOW)).isEqualTo(Keyring.read(Keys.SECOND).newest());
    assertThat(keyring.previous()).isEmpty();
  }

  /** This includes a key that changed while it was being read. */
  @Test
  void read_invalidIssuedKey_continuesWithTheExistingKey() throws IOException {
    Keyring before = speaker("other").read();
    Map<String, byte[]> mixed = new HashMap<>(Keys.FIRST);
    mixed.put("tls.key", Keys.SECOND.get("tls.key"));

    assertThat(withIssuedKey(mixed).read()).isEqualTo(before);
    server.files = Optional.empty();
    Keyring made = withIssuedKey(mixed).read();
    assertThat(withIssuedKey(Keys.SECOND).read().newest())
        .as("takes its place as soon as it can be used")
        .isNotEqualTo(made.newest());
  }

  /** The state that the API server stores. */
  static final class Server implements SharedFiles {
    private Optional<Content> files = Optional.empty();
    private Instant now = NOW;
    private Runnable beforeCreate = () -> {};
    private boolean down;
    private boolean refusesWrites;
    private boolean runningEncrypt;

    @Override
    public Optional<Content> read() throws IOException {
      if (down) {
        throw new IOException("no answer");
      }
      return files;
    }

    @Override
    public Instant now() {
      return now;
    }

    @Override
    public boolean create(Map<String, byte[]> first) {
      beforeCreate.run();
      boolean free = files.isEmpty();
      if (free) {
        files = Optional.of(new Content(first, "1"));
      }
      return free;
    }

    @Override
    public boolean replace(Content old, Map<String, byte[]> next) throws IOException {
      if (refusesWrites) {
        throw new IOException("refused");
      }
      boolean same = files.equals(Optional.of(old));
      if (same) {
        files = Optional.of(new Content(next, old.version() + "+"));
      }
      return same;
    }

    @Override
    public String toString() {
      return "the Secret";
    }
  }
}
