package io.herald.commands.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every directory of samples passes {@code check} without a warning. */
class SamplesTest {

  private static final Path SAMPLES = Path.of("../manifests/samples");

  /** Samples without a pool are meant to use the pool of the introductory sample. */
  private static final Path POOL = SAMPLES.resolve("article/custom-resources");

  static List<Path> directories() throws IOException {
    try (Stream<Path> files = Files.walk(SAMPLES)) {
      return files.filter(Files::isRegularFile).map(Path::getParent).distinct().sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("directories")
  void sample_hasNoProblem(Path directory) throws IOException {
    List<String> line = new ArrayList<>(List.of("check", "-f", directory.toString()));
    if (!hasPool(directory)) {
      line.addAll(List.of("-f", POOL.toString()));
    }
    Commands commands = new Commands(directory);

    int status = commands.herald(line.toArray(String[]::new));

    assertThat(status).as(commands.out() + commands.err()).isZero();
    assertThat(commands.out()).startsWith("No problems found in");
  }

  private static boolean hasPool(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file);
        if (text.contains("kind: IPAddressPool") || text.contains("address-pools:")) {
          return true;
        }
      }
      return false;
    }
  }
}
