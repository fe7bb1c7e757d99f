package io.herald.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.provider.ValueSource;

/** The benchmarks that {@code bin/bench} runs in the sources of an earlier commit. */
@Tag("io")
class BenchScriptTest {
  @TempDir Path folder;
  private Path checkout;

  @BeforeEach
  void makeUp() throws IOException {
    checkout = folder.resolve("checkout");
    for (var script : List.of("bench", ".setup")) {
      var copy = checkout.resolve("bin").resolve(script);
      Files.createDirectories(copy.getParent());
      Files.copy(Checkout.file("bin").resolve(script), copy);
    }
  }

  private static void program(Path file, String body) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Result run(String... arguments) throws Exception {
    var line = new ArrayList<>(List.of("bash", checkout.resolve("bin/bench").toString()));
    line.addAll(List.of(arguments));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().put("HERALD_PROGRAMS", folder.resolve("cache").toString());
    builder.environment().put("PATH", folder.resolve("programs") + ":/usr/bin:/bin");
    var process = builder.start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }

  private record Result(int status, String output) {}

  @ParameterizedTest
  @ValueSource(strings = {"scale", "allocator"})
  void formerBenchmark_historyIsThere_runsThereAndBringsTheReport(String name) throws Exception {
    var earlier = folder.resolve("earlier");
    program(
        earlier.resolve("bin/bench"),
        "echo \"ran $*\"; mkdir -p \"${0%/bin/*}/target/bench\"\n"
            + "echo page > \"${0%/bin/*}/target/bench/$1.md\"; exit 3");
    program(folder.resolve("programs/git"), "exec tar -c -C '" + earlier + "' .");

    var first = run(name, "--nodes", "3");
    Files.delete(folder.resolve("programs/git"));
    var second = run(name, "a b");

    assertThat(first).isEqualTo(new Result(3, "ran " + name + " --nodes 3\n"));
    assertThat(second).as("from the cache").isEqualTo(new Result(3, "ran " + name + " a b\n"));
    assertThat(checkout.resolve("target/bench/" + name + ".md")).hasContent("page");
  }

  @Test
  void formerBenchmark_noHistory_saysWhatToDo() throws Exception {
    program(folder.resolve("programs/git"), "echo 'fatal: not a git repository' >&2; exit 128");

    var result = run("scale", "--help");

    assertThat(result.status()).isEqualTo(69);
    assertThat(result.output())
        .contains("git worktree add --detach ../herald-bench 54b7502e")
        .contains("../herald-bench/bin/bench scale --help");
    assertThat(folder.resolve("cache")).as("nothing half-made").isEmptyDirectory();
  }
}
