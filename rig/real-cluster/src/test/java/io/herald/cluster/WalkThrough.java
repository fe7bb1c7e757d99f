package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Follows pages of docs/examples as a reader does. It saves their files, runs their commands, and
 * compares the output wherever a page shows it.
 */
final class WalkThrough {
  static final Path PAGES = Checkout.file("docs/examples");

  /** A prompt, a command and its output. */
  private static final Pattern STEP =
      Pattern.compile("(?ms)^([\\w-]*\\$) ([^\n]*)\n(.*?)(?=^[\\w-]*\\$ |\\z)");

  /** These commands change nothing, so they are repeated until the cluster has caught up. */
  private static final Pattern QUERY = Pattern.compile("^curl |\\b(get|show|status) ");

  /** Output that differs from run to run. */
  private static final Pattern VARYING =
      Pattern.compile(
          String.join(
              "|",
              "(?<=LoadBalancer )[\\d.]+", // cluster IP
              "\\d+(?=/TCP)", // node port
              "(\\d+[ms])+$", // age
              "(?<=nhid )\\d+",
              "(?<=You are )(192\\.168\\.0\\.1[12]|10\\.244\\.\\d\\.1)$")); // any node

  private final Path folder;
  private final Map<String, Function<String, ProgramResult>> shells;

  /**
   * @param folder the working directory of the shells
   * @param shells the shell for each prompt, which must reach only the cluster's network
   */
  WalkThrough(Path folder, Map<String, Function<String, ProgramResult>> shells) {
    this.folder = folder;
    this.shells = shells;
  }

  void follow(String page) throws IOException {
    var blocks = CodeBlock.of(PAGES.resolve(page));
    assertThat(blocks).as(page).extracting(CodeBlock::language).contains("console");
    for (var block : blocks) {
      if (block.language().equals("console")) {
        var steps = STEP.matcher(block.text()).results().toList();
        assertThat(steps).as("the commands of %s", block).isNotEmpty();
        steps.forEach(step -> run(block, step.group(1), step.group(2), step.group(3)));
      } else {
        save(block);
      }
    }
  }

  private void save(CodeBlock block) throws IOException {
    assertThat(block.fileName()).as("the file name in the first line of %s", block).isPresent();
    var file = folder.resolve(block.fileName().orElseThrow());
    Files.createDirectories(file.getParent());
    // The nodes reach no registry, and have busybox under another name.
    Files.writeString(file, block.text().replaceAll("image: busybox:.*", "image: localhost/box:1"));
  }

  private void run(CodeBlock block, String prompt, String command, String expected) {
    var what = block + ": " + command;
    assertThat(shells).as(what).containsKey(prompt);
    var shell = shells.get(prompt);
    if (QUERY.matcher(command).find()) {
      awaitOutput(what, shell, command, expected);
    } else {
      var output = shell.apply(command).orThrow(what);
      if (!expected.isEmpty()) {
        assertThat(comparable(output)).as(what).isEqualTo(comparable(expected));
      }
    }
  }

  private static void awaitOutput(
      String what, Function<String, ProgramResult> shell, String command, String expected) {
    var last = new AtomicReference<>("");
    try {
      TestCluster.poll(
          what,
          () -> {
            last.set(shell.apply(command).output());
            return Optional.of(comparable(last.get())).filter(comparable(expected)::equals);
          });
    } catch (LabException e) {
      throw new AssertionError(what + " printed\n" + last.get() + "instead of\n" + expected, e);
    }
  }

  private static List<String> comparable(String output) {
    return output
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("Waiting for "))
        .map(line -> VARYING.matcher(line.strip().replaceAll("\\s+", " ")).replaceAll("*"))
        .sorted()
        .toList();
  }
}
