package io.herald.cluster;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands on a page of the manual, and the objects that they apply. */
final class Manual {
  static final String README = "README.md";

  static final Path MIGRATION = Path.of("docs", "migrating.md");

  /** Indented text that begins differently is a configuration, a diagram or command output. */
  private static final Pattern COMMAND =
      Pattern.compile(
          " {4,}(\\$ )?((?:kubectl|helm|kind|curl|ip|ln|export|sha256sum|(?:\\.\\./previous/)?bin/\\w+)\\b.*)");

  private static final Pattern VARIABLE = Pattern.compile(" {4,}([A-Z]+=\\S+)");

  /**
   * A command on the page.
   *
   * @param section its heading, or its numbered step
   * @param text the command as a shell takes it
   * @param answer the first line of its output in the manual's example, or empty
   */
  record Command(String section, String text, String answer) {}

  private final String page;
  private final List<Command> commands = new ArrayList<>();

  /**
   * @param page the page's path, such as {@code README.md}
   */
  Manual(String page) {
    this.page = page;
    try {
      read(Files.readAllLines(Checkout.file(page)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns every page: the README, the pages in its table in that order, and then the rest. */
  static List<Manual> pages() {
    try (var root = Files.list(Checkout.file("."));
        var docs = Files.list(Checkout.file("docs"))) {
      var readme = Files.readString(Checkout.file(README));
      var table = readme.substring(readme.indexOf("## Documentation"));
      return Stream.concat(root, docs)
          .filter(file -> file.toString().endsWith(".md"))
          .map(file -> Checkout.file(".").relativize(file))
          .map(Path::toString)
          .sorted()
          .sorted(Comparator.comparingInt(page -> position(page, table)))
          .map(Manual::new)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int position(String page, String table) {
    if (page.equals(README)) {
      return -1;
    }
    int link = table.indexOf("(" + page + ")");
    return link < 0 ? table.length() : link;
  }

  private void read(List<String> lines) {
    var section = "";
    var variables = "";
    for (int i = 0; i < lines.size(); i++) {
      var line = lines.get(i);
      var variable = VARIABLE.matcher(line);
      var command = COMMAND.matcher(line);
      if (line.equals("```yaml") && lines.get(i + 1).startsWith("apiVersion:")) {
        int end = i + lines.subList(i, lines.size()).indexOf("```");
        var objects = String.join("\n", lines.subList(i + 1, end));
        commands.add(new Command(section, "kubectl apply -f - <<'END'\n" + objects + "\nEND", ""));
        i = end;
      } else if (line.matches("#+ .*|\\d+\\. .*")) {
        section = line;
      } else if (line.matches("\\S.*") && !section.startsWith("#")) {
        section = ""; // What belongs to a step is indented.
      } else if (variable.matches()) {
        variables = variable.group(1) + "; ";
      } else if (command.matches()) {
        var text = new StringBuilder(command.group(2));
        while (text.charAt(text.length() - 1) == '\\') {
          text.append('\n').append(lines.get(++i));
        }
        var isExample = command.group(1) != null;
        commands.add(
            new Command(
                section,
                variables + text.toString().replaceAll(" +# .*", ""),
                isExample ? lines.get(i + 1).strip() : ""));
      }
      if (line.isBlank()) {
        variables = "";
      }
    }
  }

  List<Command> commands() {
    return List.copyOf(commands);
  }

  /**
   * Returns the commands of a section, in order.
   *
   * @param begin a part of its heading, or of the first line of a numbered step
   */
  List<Command> commands(String begin) {
    var found = commands.stream().filter(command -> command.section().contains(begin)).toList();
    assertThat(found).as("commands of \"%s\" in %s", begin, page).isNotEmpty();
    return found;
  }

  /** Returns the commands of a section as one script, which stops at the first failure. */
  String script(String begin) {
    return commands(begin).stream().map(Command::text).collect(joining("\n", "set -e\n", "\n"));
  }

  /** Returns the content of the page's first YAML block. */
  String yaml() throws IOException {
    return Files.readString(Checkout.file(page)).split("```(yaml)?\n", -1)[1];
  }

  /** The arguments of each kubectl in a section, in order. */
  List<String> kubectl(String begin) {
    return commands(begin).stream()
        .map(Command::text)
        // Two commands on one line belong together.
        .flatMap(text -> Stream.of(text.split(" && ")))
        .filter(text -> text.startsWith("kubectl "))
        .map(text -> text.substring("kubectl ".length()))
        .toList();
  }

  @Override
  public String toString() {
    return page;
  }
}
