package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the manual's links, and that it names releases by version. */
class ManualTest {
  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#]*)#?([^)]*)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  /** A commit of Herald. A build's version ends with a digest after a hyphen, which is not one. */
  private static final Pattern COMMIT =
      Pattern.compile("(?<![-\\w]|MetalLB commit `)(?=\\d*[a-f])(?=[a-f]*\\d)[0-9a-f]{7,40}\\b");

  private static final Pattern VERSION_ROW = Pattern.compile("(?m)^\\| \\d+\\.\\d+\\.\\d+ \\|.*$");

  static Stream<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (String folder : List.of(".", "docs", "docs/contributors", "docs/examples")) {
      try (Stream<Path> files = Files.list(Checkout.file(folder))) {
        files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
      }
    }
    return pages.stream().sorted();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void links_leadToExistingFilesAndHeadings(Path page) throws IOException {
    List<String> broken = new ArrayList<>();
    for (var link : LINK.matcher(Files.readString(page)).results().toList()) {
      Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
      String anchor = link.group(2);
      if (!Files.exists(target) || (!anchor.isEmpty() && !anchors(target).contains(anchor))) {
        broken.add(link.group());
      }
    }
    assertThat(broken).as("broken links in %s", page).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void commitHashes_appearOnlyInTheTableOfVersions(Path page) throws IOException {
    String text = VERSION_ROW.matcher(Files.readString(page)).replaceAll("");
    assertThat(COMMIT.matcher(text).results().map(hash -> hash.group())).as("%s", page).isEmpty();
  }

  /** The anchors that GitHub derives from the headings. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(text -> text.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }
}
