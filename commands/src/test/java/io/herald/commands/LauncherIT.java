package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.commands.FakeCluster.Answer;
import io.herald.model.testing.TestProcess;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the class data archive that {@code bin/herald} and a release's plugin maintain. */
class LauncherIT {

  @TempDir private Path folder;

  @Test
  void status_buildsAnArchive_whichIsUsedOnlyWhilePrivateAndComplete() throws Exception {
    try (var cluster = new FakeCluster((pod, token) -> new Answer(200, "{}"))) {
      cluster.speaker("n1", "image: herald", "hostNetwork: true");
      assertThat(herald("status", cluster.option(folder))).startsWith("1 speaker in namespace");
    }
    var cache = folder.resolve("kubectl-herald");
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () -> assertThat(cache.toFile().list()).singleElement().asString().endsWith(".jsa"));
    var archive = cache.resolve(cache.toFile().list()[0]);
    assertThat(sourceOfMain()).contains("shared objects file");

    chmod(cache, "rwxrwxrwx");
    assertThat(sourceOfMain()).as("others can replace the archive").contains("herald.jar");

    chmod(cache, "rwx------");
    chmod(archive, "rw-------");
    try (var file = new RandomAccessFile(archive.toFile(), "rw")) {
      file.setLength(file.length() / 2);
    }
    assertThat(sourceOfMain()).as("the archive is truncated").contains("herald.jar");
  }

  /** Runs a command, and returns the JVM's log line that says where its main class came from. */
  private String sourceOfMain() throws Exception {
    assertThat(herald("--version").lines()).hasSize(2).first().asString().startsWith("herald ");
    return Files.readAllLines(folder.resolve("classes.log")).stream()
        .filter(line -> line.contains(Main.class.getName() + " source:"))
        .findFirst()
        .orElseThrow();
  }

  private String herald(String... arguments) throws Exception {
    var command = new ArrayList<>(List.of(new File("../bin/herald").getAbsolutePath()));
    command.addAll(List.of(arguments));
    var program =
        TestProcess.of(command)
            .in(folder)
            .with("XDG_CACHE_HOME", folder.toString())
            .with("HERALD_JAVA_OPTIONS", "-Xlog:class+load:file=classes.log");
    program.environment().remove("JAVA_TOOL_OPTIONS");
    program.environment().remove("HERALD_NATIVE");
    var result = program.run();
    assertThat(result.exit()).as(result.output()).isLessThan(2);
    return result.output();
  }

  private static void chmod(Path path, String permissions) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }
}
