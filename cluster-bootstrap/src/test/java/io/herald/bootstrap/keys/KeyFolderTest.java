package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFolderTest {

  @TempDir private Path path;

  @Test
  void write_replacesTheFilesOfAnEarlierRelease_andOfAnEarlierWrite() throws IOException {
    Files.writeString(path.resolve("old.key"), "old");
    var folder = new KeyFolder(path);
    assertThat(folder.files()).containsOnlyKeys("old.key");

    folder.write(Map.of("one.key", new byte[] {1}));
    folder.write(Map.of("two.key", new byte[] {2}));

    assertThat(folder.files()).containsOnlyKeys("two.key");
    assertThat(path.toFile().list()).hasSize(3).contains("..data", "two.key");
  }

  @Test
  void write_failsHalfway_leavesThePreviousGenerationWhole() throws IOException {
    var folder = new KeyFolder(path);
    folder.write(Map.of("tls.key", new byte[] {1}, "tls.crt", new byte[] {1}));
    Map<String, byte[]> next = new LinkedHashMap<>();
    next.put("tls.key", new byte[] {2});
    next.put("no/such/folder", new byte[] {2});

    assertThatIOException().isThrownBy(() -> folder.write(next));

    assertThat(folder.files())
        .containsOnlyKeys("tls.key", "tls.crt")
        .containsEntry("tls.key", new byte[] {1});
  }
}
