package io.herald.lab.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The Perl scripts among this package's resources, copied to the lab's folder on first use. */
public final class PerlScripts {
  private PerlScripts() {}

  /** The command line that runs a script in the lab of this node. */
  public static List<String> command(Node node, String script, String... arguments) {
    var command = new ArrayList<>(List.of("perl", file(node, script).toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  private static synchronized Path file(Node node, String script) {
    var file = node.logs().getParent().resolveSibling(script);
    if (!Files.exists(file)) {
      try (var in = Objects.requireNonNull(PerlScripts.class.getResourceAsStream(script))) {
        Files.copy(in, file);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot write " + file, e);
      }
    }
    return file;
  }
}
