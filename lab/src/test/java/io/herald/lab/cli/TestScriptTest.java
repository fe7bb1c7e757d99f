package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/test} without root, with a Maven that only prints its arguments. */
@Tag("io")
class TestScriptTest {
  private static final String RERUNS =
      """
      <testsuite name="a.MeshIT">
        <testcase name="steady" classname="a.MeshIT" time="1.0"/>
        <testcase name="racy" classname="a.MeshIT" time="1.0">
          <flakyFailure message="too late" type="AssertionError">
          </flakyFailure>
          <flakyError message="too late" type="TimeoutException">
          </flakyError>
        </testcase>
        <testcase name="broken" classname="a.MeshIT" time="1.0">
          <failure message="wrong" type="AssertionError"/>
          <rerunFailure message="wrong" type="AssertionError">
          </rerunFailure>
        </testcase>
      </testsuite>
      """;

  @TempDir Path checkout;

  private record Result(int status, String output) {}

  @BeforeEach
  void makeCheckout() throws IOException {
    for (var script : List.of("bin/test", "bin/.setup")) {
      write(script, Files.readString(Checkout.file(script)));
    }
    program("programs/id", "echo 1000");
    program("programs/javac", "");
    // Outside Debian 12 the script would use a container.
    program("programs/docker", "exit 1");
    program("programs/podman", "exit 1");
    program("real-cluster/helm/install", "echo built Helm >&2");
    maven(0);
  }

  @Test
  void reruns_areListedAtTheVeryEnd_andMavensStatusIsKept() throws Exception {
    maven(3);
    report("failsafe", RERUNS, Instant.now().plusSeconds(3600));

    var result = run();

    assertThat(result.status()).isEqualTo(3);
    assertThat(result.output())
        .endsWith(
            """
            %1$s
            RERUN: these integration tests failed at the first attempt.
              a.MeshIT.racy (passed on a rerun)
                lab/target/failsafe-reports/TEST-a.MeshIT.xml
              a.MeshIT.broken (failed every time)
                lab/target/failsafe-reports/TEST-a.MeshIT.xml
            %1$s
            """
                .formatted("=".repeat(80)));
  }

  @Test
  void reruns_ofAnEarlierRun_areNotListed() throws Exception {
    report("failsafe", RERUNS, Instant.now().minusSeconds(3600));

    var result = run("all");

    assertThat(result.status()).isZero();
    assertThat(result.output()).contains("mvn -B -T 2 verify").doesNotContain("RERUN");
  }

  @Test
  void quick_neitherPackagesNorBuildsHelm() throws Exception {
    report("surefire", "<testsuite/>", Instant.now().plusSeconds(3600));

    var result = run("quick");

    assertThat(result.status()).isZero();
    assertThat(result.output())
        .contains("mvn -B -T 2 test ", "-DexcludedGroups=actors,io,scale")
        .doesNotContain("Helm");
  }

  @Test
  void unit_noTestMatches_fails() throws Exception {
    var result = run("unit", "-Dtest=Misspelled");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).endsWith("no test matches these arguments\n");
  }

  private void maven(int status) throws IOException {
    program("programs/mvn", "echo mvn \"$@\"; exit " + status);
  }

  /** A report from the future counts as written by the run. */
  private void report(String plugin, String text, Instant written) throws IOException {
    var file = write("lab/target/" + plugin + "-reports/TEST-a.MeshIT.xml", text);
    Files.setLastModifiedTime(file, FileTime.from(written));
  }

  private void program(String path, String body) throws IOException {
    Files.setPosixFilePermissions(
        write(path, "#!/bin/sh\n" + body + "\n"), PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Path write(String path, String text) throws IOException {
    var file = checkout.resolve(path);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private Result run(String... arguments) throws Exception {
    var line = new ArrayList<>(List.of("bash", checkout.resolve("bin/test").toString()));
    line.addAll(List.of(arguments));
    var output = checkout.resolve("output");
    var builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("PATH", checkout.resolve("programs") + ":/usr/bin:/bin");
    var process = builder.start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return new Result(process.exitValue(), Files.readString(output));
  }
}
