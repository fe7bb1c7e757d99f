package io.herald.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarsMainTest {

  @TempDir Path folder;

  private void jar(String name, String classPath) throws IOException {
    Path file = folder.resolve("built").resolve(name);
    Files.createDirectories(file.getParent());
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, "earlier");
    if (!classPath.isEmpty()) {
      manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
    }
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
      ZipEntry entry = new ZipEntry("text");
      entry.setTimeLocal(LocalDateTime.of(2026, 11, 23, 0, 0));
      jar.putNextEntry(entry);
      jar.write(name.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void copy_includesTheReferencedJars_andNoLeftovers() throws IOException {
    jar("herald.jar", "lib/herald-actors-1.jar lib/other-2.jar");
    jar("lib/herald-actors-1.jar", "");
    jar("lib/other-2.jar", "");
    jar("lib/other-1.jar", "");
    Path program = Files.createDirectory(folder.resolve("program"));
    Path libraries = Files.createDirectory(folder.resolve("libraries"));

    JarsMain.copy(folder.resolve("built"), program, libraries, "new");

    try (Stream<Path> copied = Files.list(libraries)) {
      assertThat(copied.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("herald-actors-1.jar", "other-2.jar");
    }
    assertThat(program.resolve("herald.jar")).exists();
    assertThat(libraries.resolve("other-2.jar"))
        .hasSameBinaryContentAs(folder.resolve("built/lib/other-2.jar"));
    // Maven does not rebuild a jar whose classes are unchanged.
    assertThat(version(program.resolve("herald.jar"))).isEqualTo("new");
    assertThat(version(libraries.resolve("herald-actors-1.jar"))).isEqualTo("new");
  }

  private static String version(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      return file.getManifest()
          .getMainAttributes()
          .getValue(Attributes.Name.IMPLEMENTATION_VERSION);
    }
  }
}
