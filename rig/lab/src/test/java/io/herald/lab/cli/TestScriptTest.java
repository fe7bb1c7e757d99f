package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Modules;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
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

  @TempDir Path checkout;
  private boolean inCi;
  private boolean wantsNative;

  private record Result(int status, String output, String log) {}

  @BeforeEach
  void makeCheckout() throws IOException {
    for (var script : List.of("bin/test", "bin/.setup", "bin/.selection", "pom.xml")) {
      write(script, Files.readString(Checkout.file(script)));
    }
    program("programs/id", "echo 1000");
    program("programs/javac", "");
    // Outside Debian 12 the script would use a container.
    program("programs/docker", "exit 1");
    program("programs/podman", "exit 1");
    program("rig/real-cluster/helm/install", "echo built Helm >&2");
    program("rig/real-cluster/programs/install", "echo built Kubernetes >&2");
    maven(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''          | verify -pl !rig/real-cluster -Pshort -Punchecked
          quick       | test -Pquick
          unit        | test -Pall-units
          mutation    | test -Pmutation
          integration | verify -Pno-units,lab,cluster
          acceptance  | verify -Pno-units,cluster
          long        | verify -Pno-units,lab,cluster,long
          all         | verify -Pall-units,lab,cluster -Dherald.skip-missing
          """)
  void eachCommand_choosesItsProfiles_andExitsWithMavensStatus(String command, String arguments)
      throws Exception {
    var words = command.isEmpty() ? new String[0] : new String[] {command};
    var passed = run(words);
    program("programs/mvn", "echo '[ERROR] MeshTest.broken'; exit 3");
    var failed = run(words);

    assertThat(passed.status()).isZero();
    assertThat(passed.log()).contains(arguments).doesNotContain("failure.ignore");
    assertThat(failed.status()).isEqualTo(3);
    assertThat(failed.output())
        .containsSubsequence("MeshTest.broken", "FAILED after", "target/logs/test.log");
  }

  @Test
  void failedTest_isReportedWithItsWholeMessage() throws Exception {
    program(
        "programs/mvn",
        """
        for i in $(seq 30); do echo '[ERROR] logged by a test that passes'; done
        printf '%s\\n' '[ERROR] Failures: ' '[ERROR]   MeshTest.broken' 'the second line'
        printf '%s\\n' '[ERROR] Tests run: 2, Failures: 1' '[INFO] Reactor Summary'
        exit 1""");

    assertThat(run("quick").output())
        .containsSubsequence("MeshTest.broken", "the second line", "FAILED after")
        .doesNotContain("logged by a test that passes", "Reactor Summary");
  }

  @Test
  void withoutArguments_buildsNoTools_andReportsWhatItSkipped() throws Exception {
    assertThat(run().output())
        .containsSubsequence("PASSED after ", "left out", "the network tests (they need root)")
        .doesNotContain("mvn", "built Helm", "built Kubernetes");
  }

  @Test
  void mavenArguments_arePassedOn_andItsOutputIsShown() throws Exception {
    assertThat(run("-pl", "allocator", "-am").output())
        .containsPattern("mvn .* verify .*-pl allocator -am");
  }

  /** Maven ignores a name that matches no test. */
  @Test
  void shortSet_namesTestsThatExist() throws IOException {
    var set =
        Files.readString(Checkout.file("pom.xml")).replaceAll("(?s).*?<it.test>([^<]*).*", "$1");
    assertThat(set).contains("WireIT");
    for (var entry : set.split(",", -1)) {
      var names = List.of(entry.replace("*", "").split("[#+]", -1));
      var source = Files.readString(source(names.get(0)));

      names.stream().skip(1).forEach(method -> assertThat(source).contains("void " + method));
    }
  }

  private static Path source(String test) throws IOException {
    for (Path root : Modules.testSources()) {
      try (var files = Files.walk(root)) {
        var found = files.filter(file -> file.endsWith(test + ".java")).findAny();
        if (found.isPresent()) {
          return found.get();
        }
      }
    }
    throw new AssertionError("there is no " + test);
  }

  @ParameterizedTest
  @CsvSource({
    "conformance, 64, works only with ci",
    "unit, 64, works only with ci",
    "ci, 69, the native build needs"
  })
  void nativeRun_thatCannotWork_isRefusedBeforeMavenStarts(String kind, int status, String message)
      throws Exception {
    write("target/logs/test.log", "");
    wantsNative = true;

    var result = run(kind);

    assertThat(result.status()).isEqualTo(status);
    assertThat(result.output()).contains(message);
    assertThat(result.log()).isEmpty();
  }

  @Test
  void unit_noTestMatches_fails() throws Exception {
    program("programs/mvn", "");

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
  void gate_compilesWithChecks_andRunsBothEndToEndParts() throws Exception {

    var uncheckedClass = write("rig/lab/target/classes/A.class", "");
    run("unit");

    var result = run("ci");

    assertThat(result.status()).isZero();
    assertThat(uncheckedClass).doesNotExist();
    assertThat(result.log())
        .contains("-T 2 test-compile", "pre-integration-test")
        .contains("gate,built,cluster test-compile", "gate,built,lab test-compile")
        .contains("-T 2 -Dtest.skip-late", "real-cluster -Dtest.skip-early")
        .doesNotContain("unchecked");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-T 2 test-compile",
        "pre-integration-test",
        "-T 2 -Dtest.skip-late",
        "real-cluster -Dtest.skip-early",
        "built,cluster test-compile",
        "built,lab test-compile"
      })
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
    program("programs/mvn", "echo mvn \"$@\"; echo Tests run: 1; exit " + status);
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

    var builder = TestProcess.of(line);
    builder.environment().put("PATH", checkout.resolve("programs") + ":/usr/bin:/bin");
    builder.environment().put("CI", Boolean.toString(inCi));
    builder.environment().put("HERALD_NATIVE", Boolean.toString(wantsNative));
    builder.environment().remove("GRAALVM_HOME");
    var result = builder.run();
    return new Result(
        result.exit(), result.output(), Files.readString(checkout.resolve("target/logs/test.log")));
  }
}
