package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lints the shell scripts, and checks that values duplicated across files match. */
@Tag("io")
class ScriptsTest {

  /** Features that bash 3.2 or the BSD tools of macOS lack. */
  private static final Pattern NOT_ON_MACOS =
      Pattern.compile(
          "sed (-E )?-i|mapfile|readarray|declare -A|\\$\\{\\w+(,,|\\^\\^)|&>>|\\|&|grep -P|tar .*--(sort|warning)");

  @Test
  @Tag("tools")
  void everyScript_passesShellcheck() throws Exception {
    Prerequisites.require(Files.exists(Path.of("/usr/bin/shellcheck")), "install shellcheck first");
    var command = new ArrayList<>(List.of("shellcheck", "--external-sources"));
    for (var directory :
        List.of(
            "bin",
            ".ci",
            "image",
            "rig/real-cluster/earlier-image",
            "rig/real-cluster/cilium",
            "rig/real-cluster/conformance",
            "rig/real-cluster/examples",
            "rig/real-cluster/flux",
            "rig/real-cluster/helm",
            "rig/real-cluster/programs",
            "rig/real-cluster/ipvs")) {
      try (Stream<Path> files = Files.walk(Checkout.file(directory))) {
        files
            .filter(file -> !file.startsWith(Checkout.file("image/target")))
            .filter(ScriptsTest::isScript)
            .forEach(file -> command.add(file.toString()));
      }
    }

    var result =
        TestProcess.of(command).in(Checkout.file(".")).timeout(Duration.ofMinutes(10)).run();

    assertThat(result.exit()).as(result.output()).isZero();
  }

  private static boolean isScript(Path file) {
    return Files.isRegularFile(file)
        && (Files.isExecutable(file) || file.getFileName().toString().startsWith("."));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {".setup", ".images", ".selection", "test", "image", "load", "install", "herald"})
  void scriptsForAnyWorkstation_avoidWhatMacosLacks(String script) throws IOException {
    assertThat(read("bin/" + script)).doesNotContainPattern(NOT_ON_MACOS);
  }

  /**
   * Before version 4.4, {@code set -u} treats an empty array as unset. This test sources bin/.setup
   * with a fake version of bash.
   */
  @ParameterizedTest
  @CsvSource({"3 2, off", "4 3, off", "4 4, on", "5 2, on"})
  void unsetVariables_areErrorsOnlyIfBashCanExpandAnEmptyArray(
      String version, String nounset, @TempDir Path folder) throws IOException {
    var setup =
        Files.writeString(
            folder.resolve("setup"), read("bin/.setup").replace("BASH_VERSINFO", "VERSION"));

    assertThat(
            TestProcess.of(
                    "bash", "-c", "VERSION=(%s); source %s; set -o".formatted(version, setup))
                .run()
                .orThrow())
        .containsPattern("nounset\\s+" + nounset);
    for (var script :
        List.of(".images", ".selection", "test", "image", "load", "install", "demo")) {
      assertThat(read("bin/" + script)).as(script).doesNotContainPattern("set -\\w*u|nounset");
    }
  }

  @Test
  void manifestsChartAndImage_haveTheCheckoutsVersion() throws IOException {
    var version = all("\n  <version>(.*)-SNAPSHOT", "pom.xml").get(0);

    assertThat(all("image: herald:(.*)", "manifests/base/daemonset.yaml")).containsOnly(version);
    // FRR's image has a version of its own, so that a new Herald does not replace FRR's pods.
    assertThat(Set.copyOf(all("image: herald-frr:(.*)", "manifests/components/frr/daemonset.yaml")))
        .hasSize(1)
        .doesNotContain(version);
    assertThat(all("\n(?:appV|v)ersion: (.*)", "manifests/chart/Chart.yaml")).containsOnly(version);
    assertThat(all("<image>herald:(.*)</image>", "image/pom.xml")).containsOnly(version);
    assertThat(all("\n## (\\d.*)", "CHANGELOG.md")).startsWith(version);
  }

  @Test
  void manual_statesTheNumberOfSpeakersThatDoctorAccepts() throws IOException {
    var supported =
        all(
            "MAX_SPEAKERS = (\\d+)",
            "commands/src/main/java/io/herald/commands/doctor/DoctorChecks.java");

    assertThat(all("supports (\\d+) speakers", "README.md")).isEqualTo(supported);
    assertThat(all("supports (\\d+) speakers", "docs/limits.md")).isEqualTo(supported);
  }

  @Test
  void dockerfile_startsTheSpeakerAsTheMavenBuildDoes() throws IOException {
    var dockerfile = read("Dockerfile");
    var entrypoint = all("<image.entrypoint>([^<]*)<", "image/pom.xml").get(0);
    var command = new ArrayList<>(List.of(entrypoint.split(",")));
    command.addAll(all("<arg>([^<]*)</arg>", "image/pom.xml"));

    assertThat(
            dockerfile.substring(dockerfile.indexOf("ENTRYPOINT")).replaceAll("\\]\nCMD \\[", ", "))
        .contains("[\"" + String.join("\", \"", command) + "\"]");
    assertThat(dockerfile)
        .contains("EXPOSE " + String.join(" ", all("<port>(.*)</port>", "image/pom.xml")));
  }

  private static List<String> all(String pattern, String file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(read(file))
        .results()
        .map(result -> result.group(1))
        .toList();
  }

  private static String read(String file) throws IOException {
    return Files.readString(Checkout.file(file));
  }
}
