package io.herald.lab.cli;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  private static final String PASSED_AND_SKIPPED =
      """
      <testcase name="steady" classname="a.MeshIT" time="1.0"/>
      <testcase name="rare" classname="a.MeshIT" time="0">
        <skipped message="it needs root"/>
      </testcase>
      """;

  private static final String FAILED =
      """
      <testcase name="broken" classname="a.MeshIT" time="1.0">
        <failure message="&#10;expected: &quot;&lt;1&gt;&quot;&#10; but was: 2" type="AssertionError"/>
      </testcase>
      """;

  @TempDir Path checkout;
  private boolean inCi;

  private record Result(int status, String output, String log) {}

  @BeforeEach
  void makeCheckout() throws IOException {
    for (var script :
        List.of("bin/test", "bin/.setup", "bin/.results", "bin/.selection", "pom.xml")) {
      write(script, Files.readString(Checkout.file(script)));
    }
    program("programs/id", "echo 1000");
    program("programs/javac", "");
    // Outside Debian 12 the script would use a container.
    program("programs/docker", "exit 1");
    program("programs/podman", "exit 1");
    program("real-cluster/helm/install", "echo built Helm >&2");
    program("real-cluster/programs/install", "echo built Kubernetes >&2");
    maven(0);
  }

  @Test
  void reruns_areListedAtTheVeryEnd_andMavensStatusIsKept() throws Exception {
    maven(3);
    report("failsafe", RERUNS, Instant.now().plusSeconds(3600));

    var result = run("all");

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
    assertThat(result.log()).contains("mvn -B -T 2 verify").doesNotContain("unchecked");
    assertThat(result.output()).doesNotContain("RERUN");
  }

  @Test
  void quick_neitherPackagesNorBuildsHelm() throws Exception {
    report("surefire", "<testsuite/>", Instant.now().plusSeconds(3600));

    var result = run("quick");

    assertThat(result.status()).isZero();
    assertThat(result.log()).contains("mvn -B -T 2 test ", "-DexcludedGroups=actors,io,scale");
    assertThat(result.output()).doesNotContain("built Helm");
  }

  @Test
  void withoutArguments_buildsNoTools_andReportsWhatItSkipped() throws Exception {
    report("surefire", PASSED_AND_SKIPPED, Instant.now().plusSeconds(3600));

    var result = run();

    assertThat(result.status()).isZero();
    assertThat(result.log()).contains("mvn -B -T 2 test -Punchecked");
    assertThat(result.output())
        .containsSubsequence(
            "lab                    1 passed, 0 failed, 1 skipped\n",
            "PASSED after ",
            "left out",
            "the network tests (they need root)",
            "\"bin/test all\" runs them")
        .doesNotContain("mvn", "built Helm", "built Kubernetes");
  }

  /** Maven is configured to ignore test failures, so that it continues with the later modules. */
  @Test
  void failedTest_failsTheRun_andIsShownWithItsMessage() throws Exception {
    report("surefire", FAILED, Instant.now().plusSeconds(3600));

    var result = run();

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.log()).contains("-Dmaven.test.failure.ignore");
    assertThat(result.output())
        .containsSubsequence(
            "0 passed, 1 failed, 0 skipped",
            """
            FAILED: a.MeshIT.broken
              expected: "<1>"
               but was: 2
              lab/target/surefire-reports/TEST-a.MeshIT.xml
            """,
            "FAILED after ",
            "target/logs/test.log");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[ERROR] Tests run: 9, Failures: 0, Errors: 1, Skipped: 0",
        "[ERROR] There was a timeout in the fork"
      })
  void failureMissingFromTheReports_failsTheRun(String line) throws Exception {
    program("programs/mvn", "echo '" + line + "'");

    var result = run();

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).contains(line);
  }

  @Test
  void moduleThatDoesNotCompile_isReportedWithTheError_andItsDependents() throws Exception {
    program(
        "programs/mvn",
        """
        echo '[INFO] herald-bgp ......... FAILURE [  1.2 s]'
        echo '[INFO] herald-lab ......... SKIPPED'
        echo '[ERROR] Router.java:[3,1] cannot find symbol'
        exit 1
        """);

    var result = run();

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output())
        .containsPattern("bgp .*its build failed")
        .containsPattern("lab .*not built")
        .contains("Router.java:[3,1] cannot find symbol");
  }

  @Test
  void mavenArguments_arePassedOn_andItsOutputIsShown() throws Exception {
    assertThat(run("-pl", "allocator", "-am").output())
        .containsPattern("mvn -B -T 2 verify .*-pl allocator -am");
  }

  /** Maven ignores a name that matches no test. */
  @Test
  void shortSet_namesTestsThatExist() throws IOException {
    var set =
        Files.readString(Checkout.file("bin/test")).replaceAll("(?s).*SHORT_SET='([^']*)'.*", "$1");
    assertThat(set).contains("WireIT");
    for (var entry : set.split(",", -1)) {
      var names = List.of(entry.replace("*", "").split("[#+]", -1));
      var source = Files.readString(source(names.get(0)));
      assertThat(source).as(entry).doesNotContain("@Tag(\"timed\")\nclass");
      names.stream().skip(1).forEach(method -> assertThat(source).contains("void " + method));
    }
  }

  private static Path source(String test) throws IOException {
    for (var module : List.of("announcer", "bgp", "lab")) {
      try (var files = Files.walk(Checkout.file(module + "/src/test/java"))) {
        var found = files.filter(file -> file.endsWith(test + ".java")).findAny();
        if (found.isPresent()) {
          return found.get();
        }
      }
    }
    throw new AssertionError("there is no " + test);
  }

  @Test
  void unit_noTestMatches_fails() throws Exception {
    var result = run("unit", "-Dtest=Misspelled");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).endsWith("no test matches these arguments\n");
  }

  @ParameterizedTest
  @CsvSource({"unit, test, MeshTest", "integration, it.test, MeshIT"})
  void oneTest_buildsOnlyItsModule_withoutChecksOrTools(String kind, String property, String name)
      throws Exception {
    write("health/src/test/java/a/" + name + ".java", "package a;");

    var result = run(kind, "-D" + property + "=a." + name + "#steady*");

    assertThat(result.output())
        .contains("-Punchecked", "-pl health -am")
        .doesNotContain("built Helm", "image");
  }

  @Test
  void gate_compilesWithChecks_runsBothEndToEndParts_andNamesSkippedTests() throws Exception {
    report("failsafe", PASSED_AND_SKIPPED, Instant.now().plusSeconds(3600));
    var uncheckedClass = write("lab/target/classes/A.class", "");
    run("unit");

    var result = run("ci");

    assertThat(result.status()).isZero();
    assertThat(uncheckedClass).doesNotExist();
    assertThat(result.log())
        .contains("pre-integration-test", "@gate -DskipITs", "@gate -pl !real-cluster")
        .doesNotContain("unchecked");
    assertThat(result.output()).contains("SKIPPED: a.MeshIT.rare\n  it needs root");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"2 test-compile", "pre-integration-test", "=scale", "-DskipITs", "!real-cluster"})
  void gate_failsWithAnyOfItsParts(String argument) throws Exception {
    program("programs/mvn", "case \"$*\" in *'" + argument + "'*) exit 3; esac");

    assertThat(run("ci").status()).isEqualTo(3);
  }

  @Test
  void gate_inCi_failsIfItCannotRunEveryTest() throws Exception {
    write("target/logs/test.log", "");
    inCi = true;

    var result = run("ci");

    assertThat(result.status()).isEqualTo(69);
    assertThat(result.output()).contains("not root");
  }

  @Test
  void installingServers_disablesOnlyThoseThatTheUserHadNotEnabled() throws Exception {
    write("target/logs/test.log", "");
    program(
        "programs/systemctl", "if [ $1 = is-enabled ]; then [ $3 = frr ]; else echo \"$@\"; fi");
    write("bin/test", "source \"${0%/*}/.setup\"; need() { :; }; need_without_services 'frr bird'");

    assertThat(run().output()).isEqualTo("disable --quiet bird\n");
  }

  private void maven(int status) throws IOException {
    program("programs/mvn", "echo mvn \"$@\"; exit " + status);
  }

  /** A report with a future modification time counts as written by the run. */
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
    builder.environment().put("CI", Boolean.toString(inCi));
    var process = builder.start();
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    return new Result(
        process.exitValue(),
        Files.readString(output),
        Files.readString(checkout.resolve("target/logs/test.log")));
  }
}
