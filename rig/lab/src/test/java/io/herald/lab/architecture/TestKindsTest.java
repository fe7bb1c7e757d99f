package io.herald.lab.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@code bin/test quick} quick: a unit test that starts an actor system or does I/O, itself
 * or through a fixture, needs a tag that excludes it. The rule reads sources, because the tests of
 * other modules are not on this class path.
 */
@Tag("architecture")
class TestKindsTest {
  private static final Pattern ACTORS =
      Pattern.compile("\\b(ActorTestKit|ActorSystem|ApiServer\\.start)\\b");
  private static final Pattern IO =
      Pattern.compile(
          "\\b(Awaitility|Thread\\.sleep|TestProcess|HttpServer|MockWebServer"
              + "|(Server|Datagram)?Socket|(ServerSocket|Socket|Datagram)Channel)\\b");
  private static final Pattern TAGGED =
      Pattern.compile("^@Tag\\(\"(actors|io|scale)\"\\)", Pattern.MULTILINE);
  private static final Pattern LITERALS_AND_COMMENTS =
      Pattern.compile(
          "\"{3}.*?\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|//[^\\n]*|/\\*.*?\\*/",
          Pattern.DOTALL);
  private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w+");

  private record Source(
      String packageName, String name, boolean tagged, String code, Set<String> types) {
    static Source of(String packageName, String name, String text) {
      var code = LITERALS_AND_COMMENTS.matcher(text).replaceAll(" ");
      var types =
          TYPE_NAME.matcher(code).results().map(MatchResult::group).collect(Collectors.toSet());
      return new Source(packageName, name, TAGGED.matcher(text).find(), code, types);
    }

    boolean uses(Source other) {
      return types.contains(other.name)
          && (packageName.equals(other.packageName)
              || code.contains(other.packageName + "." + other.name));
    }
  }

  @Test
  void unitTests_withActorsOrIo_areTagged() throws IOException {
    var sources = sources();

    assertThat(sources).anyMatch(source -> source.name().equals("SimulationTest"));
    assertThat(missingTags(sources)).isEmpty();
  }

  @Test
  void tests_startProgramsOnlyThroughTestProcess() throws IOException {
    assertThat(sources())
        .filteredOn(source -> source.types().contains("ProcessBuilder"))
        .map(Source::name)
        .containsExactly("TestProcess");
  }

  @Test
  void missingTags_areFoundThroughFixtures_butNotInCommentsOrStrings() {
    var sources =
        List.of(
            Source.of("a", "Cluster", "class Cluster { ActorTestKit kit; }"),
            Source.of("b", "JoinTest", "import a.Cluster; class JoinTest { Cluster cluster; }"),
            Source.of("a", "PortTest", "class PortTest { ServerSocket socket; }"),
            Source.of("a", "TaggedTest", "@Tag(\"actors\")\nclass TaggedTest { Cluster cluster; }"),
            Source.of("a", "PureTest", "class PureTest { String s = \"Socket\"; /* Cluster */ }"));

    assertThat(missingTags(sources))
        .containsExactly(
            "JoinTest needs @Tag(\"actors\"): Cluster uses ActorTestKit",
            "PortTest needs @Tag(\"io\"): PortTest uses ServerSocket");
  }

  private static List<String> missingTags(List<Source> sources) {
    var missing = new ArrayList<String>();
    for (var test : sources) {
      if (test.name().endsWith("Test") && !test.tagged()) {
        var used = withFixtures(test, sources);
        need("actors", ACTORS, used)
            .or(() -> need("io", IO, used))
            .ifPresent(need -> missing.add(test.name() + need));
      }
    }
    return missing;
  }

  private static List<Source> withFixtures(Source test, List<Source> sources) {
    var used = new ArrayList<>(List.of(test));
    for (int i = 0; i < used.size(); i++) {
      used.addAll(
          sources.stream()
              .filter(used.get(i)::uses)
              .filter(source -> !used.contains(source))
              .toList());
    }
    return used;
  }

  private static Optional<String> need(String tag, Pattern sign, List<Source> used) {
    for (var source : used) {
      var found = sign.matcher(source.code());
      if (found.find()) {
        return Optional.of(
            " needs @Tag(\"%s\"): %s uses %s".formatted(tag, source.name(), found.group()));
      }
    }
    return Optional.empty();
  }

  private static List<Source> sources() throws IOException {
    var sources = new ArrayList<Source>();
    for (Path root : Modules.testSources()) {
      try (var files = Files.walk(root)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          var packageName = root.relativize(file.getParent()).toString().replace('/', '.');
          var name = file.getFileName().toString().replace(".java", "");
          sources.add(Source.of(packageName, name, Files.readString(file)));
        }
      }
    }
    return sources;
  }
}
