package io.herald.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import io.herald.commands.HeraldCommand;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument;
import io.herald.runtime.libc.Libc;
import io.kubernetes.client.custom.IntOrString;
import io.kubernetes.client.openapi.models.V1ServicePort;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Compares the native executable's registrations with what the libraries use on a JVM, so that a
 * missing one is found without a native build.
 */
@Tag("io")
class NativeMetadataTest {
  private static final Path LIBRARIES = Path.of("native/libraries");

  private static final List<Path> PROGRAM =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
          .filter(part -> !part.endsWith("test-classes") && !part.endsWith("-tests.jar"))
          .map(Path::of)
          .filter(part -> !part.startsWith(Path.of("target").toAbsolutePath()))
          .toList();

  private static NativeMetadata metadata;
  private static Registrations registered;

  @BeforeAll
  static void generate() throws IOException {
    metadata = new NativeMetadata(PROGRAM, LIBRARIES);
    registered = metadata.registrations();
  }

  @Test
  void executable_needsNoRecentProcessor() throws IOException {
    assertThat(Files.readAllLines(LIBRARIES.resolveSibling("options")))
        .filteredOn(option -> option.startsWith("-march"))
        .containsExactly("-march=compatibility");
  }

  @Test
  void libraries_haveTheVersionsForWhichTheirEntriesWereChecked() throws IOException {
    var checked =
        Files.readAllLines(LIBRARIES).stream()
            .filter(line -> line.startsWith("jar "))
            .map(line -> line.substring("jar ".length()));

    assertThat(checked.toList())
        .as("run HERALD_NATIVE=true bin/test ci, and then update the version in " + LIBRARIES)
        .isNotEmpty()
        .isSubsetOf(PROGRAM.stream().map(jar -> jar.getFileName().toString()).toList());
  }

  @Test
  void everyCommand_hasItsClassesAndOptionsRegistered() {
    assertRegistered(HeraldCommand.commandLine().getCommandSpec());
  }

  private static void assertRegistered(CommandSpec command) {
    assertCreatable(command.userObject());
    assertCreatable(command.versionProvider());
    for (ArgSpec argument : command.args()) {
      if (argument.userObject() instanceof Member member) {
        assertThat(registered.has(member)).as("%s", member).isTrue();
      }
      Stream.of(argument.converters()).forEach(NativeMetadataTest::assertCreatable);
    }
    command.mixins().values().forEach(NativeMetadataTest::assertRegistered);
    command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .forEach(NativeMetadataTest::assertRegistered);
  }

  private static void assertCreatable(Object instance) {
    if (instance != null) {
      assertThat(instance.getClass().getDeclaredConstructors()).allMatch(registered::has);
      for (Class<?> type = instance.getClass(); type != null; type = type.getSuperclass()) {
        assertThat(registered.has(type.getName())).as(type.getName()).isTrue();
      }
    }
  }

  @Test
  void everyClassOfHeraldInAkkasSettings_canBeCreated() throws ClassNotFoundException {
    String settings =
        ConfigFactory.parseResources("herald-akka.conf")
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve()
            .root()
            .unwrapped()
            .toString();
    var names =
        Pattern.compile("io\\.herald\\.[\\w.$]+")
            .matcher(settings)
            .results()
            .map(MatchResult::group)
            .toList();

    assertThat(names).contains("io.herald.actors.serialization.HeraldSerializer");
    for (String name : names) {
      assertThat(registered.has(name)).as(name).isTrue();
      assertThat(Class.forName(name).getDeclaredConstructors()).allMatch(registered::has);
    }
  }

  @Test
  void everyClassWithASerializer_canBeLookedUp() {
    var bindings = ConfigFactory.defaultReference().getObject("akka.actor.serialization-bindings");

    assertThat(bindings.keySet())
        .contains("scala.Int", "io.herald.actors.protocol.ProbeRequest")
        .allMatch(name -> registered.has(name.equals("[B") ? "byte[]" : name));
  }

  @Test
  void recordsEnumsModelsAndCFunctions_areRegistered() throws ReflectiveOperationException {
    assertThat(
            List.<Member>of(
                StateDocument.SpeakerInfo.class.getMethod("node"),
                StateDocument.SpeakerInfo.class.getConstructors()[0],
                Problem.Severity.class.getField("ERROR"),
                V1ServicePort.class.getDeclaredField("targetPort"),
                IntOrString.IntOrStringAdapter.class.getConstructor(),
                Libc.class.getMethod("close", int.class)))
        .allMatch(registered::has);
  }

  @Test
  void heraldsResources_areIncluded() {
    assertThat(registered.resources())
        .contains("page/index.html", "manifests/base/daemonset.yaml", "herald-settings.conf");
  }

  /** GraalVM reports a missing registration only if the caller's package is listed. */
  @Test
  void missingRegistration_isAnErrorInHeraldAndItsLibraries() {
    assertThat(metadata.strictPackages())
        .contains(
            "io.herald.model.json",
            "com.google.gson.internal.bind",
            "com.google.protobuf",
            "picocli",
            "akka.actor");
  }

  @Test
  void misspelledLibraryEntry_isRefused(@TempDir Path folder) throws IOException {
    Path list = Files.writeString(folder.resolve("libraries"), "members java.lang.String valeu");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new NativeMetadata(List.of(), list))
        .withMessageContaining("java.lang.String.valeu");
  }
}
