package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the scripts on a simulated Mac without Java, with stub programs that only print how they
 * were invoked.
 */
@Tag("io")
class OtherWorkstationTest {

  @TempDir Path checkout;

  private record Result(int status, String output) {}

  @BeforeEach
  void imitateAMac() throws IOException {
    for (var script : List.of(".setup", ".images", ".selection", "image", "load", "demo", "test")) {
      program("bin/" + script, Files.readString(Checkout.file("bin/" + script)));
    }
    for (var tool : List.of("bash", "dirname", "readlink", "sed", "awk", "sort", "paste")) {
      program("programs/" + tool, "#!/bin/sh\nexec /usr/bin/" + tool + " \"$@\"");
    }
    program("programs/uname", "#!/bin/sh\n[ $1 = -s ] && echo Darwin || echo arm64");
    program("programs/id", "#!/bin/sh\necho 501");
    // The scripts use grep to detect Debian 12.
    program("programs/grep", "#!/bin/sh\nexit 1");
  }

  @ParameterizedTest
  @CsvSource({
    "docker, load --registry registry.invalid --arch amd64, IMAGE_OPTIONS=--arch amd64",
    "podman, image frr, --build-arg IMAGE_OPTIONS=frr",
    "docker, demo --spread, --privileged --volume herald-cache:/root localhost/herald-source bin/demo --spread",
    "podman, test, localhost/herald-source bin/test",
    "docker, test quick, localhost/herald-source bin/test quick"
  })
  void withContainerEngine_scriptRunsInAContainer(String engine, String command, String expected)
      throws Exception {
    program("programs/" + engine, "#!/bin/sh\necho \"${0##*/} $*\"; [ $1 != create ]");

    assertThat(run(command).output()).contains(engine + " build --target ", expected);
  }

  @ParameterizedTest
  @CsvSource({"load --registry registry.invalid", "image", "demo", "test", "test quick"})
  void withoutContainerEngine_scriptStopsImmediately_withOneLineMessage(String command)
      throws Exception {
    var result = run(command);

    assertThat(result.status()).as(result.output()).isIn(69, 77);
    assertThat(result.output().lines())
        .singleElement()
        .asString()
        .contains("install Docker or Podman");
  }

  private void program(String path, String text) throws IOException {
    var file = checkout.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Result run(String command) throws Exception {

    var builder = TestProcess.of((checkout.resolve("bin") + "/" + command).split(" "));
    builder.environment().clear();
    builder.environment().put("PATH", checkout.resolve("programs").toString());
    var result = builder.run();
    return new Result(result.exit(), result.output());
  }
}
