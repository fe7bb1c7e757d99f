package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code bin/install} in a clone that has not been built, with a stub for kubectl. */
@Tag("io")
class InstallScriptTest {

  @TempDir Path clone;

  @BeforeEach
  void copyTheScripts() throws IOException {
    for (var script : new String[] {".setup", ".images", "install", "herald"}) {
      program("bin/" + script, Files.readString(Checkout.file("bin/" + script)));
    }
    program("programs/kubectl", "#!/bin/sh\necho kubectl ran");
  }

  @Test
  void withoutABuild_namesTheOtherWaysToInstall_andDoesNotRunKubectl() {
    var result = install("--image registry.invalid/herald:1.2.3").run();

    assertThat(result.exit()).as(result.output()).isEqualTo(69);
    assertThat(result.output())
        .contains("Java 17", "bin/load", "a release's plugin", "Helm", "kubectl apply -k")
        .doesNotContain("kubectl ran");
  }

  @Test
  void help_needsNoBuild() {
    assertThat(install("--bgp --help").run().orThrow()).contains("bin/install [RANGE");
  }

  @ParameterizedTest
  @CsvSource({
    "'', <install><--from><CLONE><--built-for><>",
    "--bgp 10.0.0.0/28, <install><--from><CLONE><--built-for><><--bgp><10.0.0.0/28>",
    "--force --from ../previous, <install><--force><--from><../previous>",
    "--from=../previous, <install><--from=../previous>"
  })
  void arguments_arePassedOn_withThisCloneUnlessAnotherIsGiven(String given, String passed)
      throws IOException {
    program("bin/herald", "#!/bin/sh\n[ \"$2\" != --help ] || echo --from\nprintf '<%s>' \"$@\"");

    assertThat(install(given).run().orThrow().strip())
        .isEqualTo(passed.replace("CLONE", clone.toRealPath().toString()));
  }

  private TestProcess install(String arguments) {
    return TestProcess.of("bash", "-c", "PATH=$PWD/programs:$PATH bin/install " + arguments)
        .in(clone);
  }

  private void program(String path, String text) throws IOException {
    var file = clone.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
