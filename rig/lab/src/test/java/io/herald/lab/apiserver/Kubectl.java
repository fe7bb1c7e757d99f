package io.herald.lab.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One of the machine's {@code kubectl} programs, bound to a server. */
final class Kubectl {
  private static final long SECONDS = 30;

  private final Path program;
  private final Path kubeconfig;
  private final Path home;

  Kubectl(Path program, Path kubeconfig, Path home) {
    this.program = program;
    this.kubeconfig = kubeconfig;
    this.home = home;
  }

  /**
   * The programs on the PATH, and those in the colon-separated environment variable {@code
   * HERALD_KUBECTL}.
   */
  static Set<Path> installed() {
    List<String> candidates = new ArrayList<>();
    String path = System.getenv().getOrDefault("PATH", "");
    Stream.of(path.split(File.pathSeparator)).map(dir -> dir + "/kubectl").forEach(candidates::add);
    candidates.addAll(List.of(System.getenv().getOrDefault("HERALD_KUBECTL", "").split(":")));
    Set<Path> found = new LinkedHashSet<>();
    for (String candidate : candidates) {
      Path file = Path.of(candidate);
      if (!candidate.isEmpty() && Files.isExecutable(file)) {
        try {
          found.add(file.toRealPath());
        } catch (IOException e) {
          // A broken symbolic link is skipped.
        }
      }
    }
    return found;
  }

  /** Runs kubectl and returns its output. The command must succeed. */
  String run(String... arguments) throws Exception {
    Result result = attempt("", arguments);
    assertThat(result.exit()).as("%s: %s", String.join(" ", arguments), result.output()).isZero();
    return result.output();
  }

  /** Runs kubectl with the given input. The command must succeed. */
  String pipe(String input, String... arguments) throws Exception {
    Result result = attempt(input, arguments);
    assertThat(result.exit()).as("%s: %s", String.join(" ", arguments), result.output()).isZero();
    return result.output();
  }

  Result attempt(String input, String... arguments) throws Exception {
    Process process = start(arguments);
    try (var out = process.getOutputStream()) {
      out.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      // kubectl may exit without reading its input.
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("kubectl hangs: " + String.join(" ", arguments));
    }
    return new Result(process.exitValue(), output);
  }

  /** Starts kubectl, with standard output and standard error merged. */
  Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    var builder = TestProcess.of(command);
    builder.environment().put("KUBECONFIG", kubeconfig.toString());
    builder.environment().put("HOME", home.toString());
    builder.environment().put("EDITOR", "sed -i s/8080/8088/");
    return builder.start();
  }

  record Result(int exit, String output) {}
}
