package io.herald.cluster;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A fenced block of the manual, without the indentation of its fence. */
record CodeBlock(Path page, long line, String language, String text) {
  private static final Pattern FENCED = Pattern.compile("(?ms)^( *)```(\\w*)\n(.*?)^ *```$");
  private static final Pattern FILE_NAME = Pattern.compile("# ([\\w/-]+\\.\\w+)\n");

  /** Returns the blocks of every page. */
  static List<CodeBlock> all() throws IOException {
    try (var root = Files.list(Checkout.file("."));
        var docs = Files.walk(Checkout.file("docs"));
        var manifests = Files.walk(Checkout.file("manifests"))) {
      return Stream.concat(root, Stream.concat(docs, manifests))
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .flatMap(page -> of(page).stream())
          .toList();
    }
  }

  /** Returns the blocks of one page, in order. */
  static List<CodeBlock> of(Path page) {
    try {
      var markdown = Files.readString(page);
      return FENCED
          .matcher(markdown)
          .results()
          .map(
              match ->
                  new CodeBlock(
                      page,
                      markdown.substring(0, match.start()).lines().count() + 1,
                      match.group(2),
                      match.group(3).indent(-match.group(1).length())))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the name under which the reader saves the block, from a comment in its first line. */
  Optional<String> fileName() {
    var comment = FILE_NAME.matcher(text);
    return comment.lookingAt() ? Optional.of(comment.group(1)) : Optional.empty();
  }

  @Override
  public String toString() {
    return page.getFileName() + ":" + line;
  }
}
