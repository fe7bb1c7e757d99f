package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.testing.Keys;
import io.herald.bootstrap.testing.LocalSettings;
import io.herald.health.heartbeat.MeshKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
@Tag("slow")
class SpeakerKeysTest {

  /** The periodic read happens after two and a half minutes at the earliest. */
  @Test
  void nextKeyBecomesCurrent_theHeartbeatIsNotifiedSoon(@TempDir Path folder) throws Exception {
    MeshKey next = Keyring.read(Keys.SECOND).newest().heartbeatKey();
    try (var keys = new SpeakerKeys(LocalSettings.withKeys(folder.toString()))) {
      var told = new CompletableFuture<List<MeshKey>>();
      keys.listen(() -> told.complete(keys.heartbeatKeys()));
      Instant made = Instant.now().plusSeconds(8).minus(Keyring.PROPAGATION);
      Keys.write(folder, Keyring.next(Keys.SECOND, Keys.FIRST, made));

      keys.open(() -> false);

      assertThat(told.thenApply(all -> all.get(0)))
          .succeedsWithin(Duration.ofSeconds(60))
          .isEqualTo(next);
    }
  }

  @Test
  void speakerStopsBeforeItHasKeys_nothingRereadsThem(@TempDir Path folder) {
    try (var keys = new SpeakerKeys(LocalSettings.withKeys(folder.toString()))) {
      var before = Thread.getAllStackTraces().keySet();

      assertThat(keys.open(() -> true)).isFalse();

      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> !before.contains(thread))
          .noneMatch(thread -> thread.getName().equals("herald-keys"));
    }
  }
}
