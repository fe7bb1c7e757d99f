package io.herald.lab.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A unit test with its own timeout fails on a busy machine. It should wait for a condition with the
 * timeout of {@code DefaultTimeouts}, or limit its CPU time with {@code CpuLimit}.
 */
@Tag("architecture")
class TestTimeoutsTest {
  private static final Pattern OWN_TIMEOUT =
      Pattern.compile("\\.atMost\\(|@Timeout\\b(?!\\\\)|\\bassertTimeout\\w*\\(");

  /** In these tests a later timer of the product would hide the defect. */
  private static final Set<String> EXCEPTIONS =
      Set.of("SilentCallersTest.java", "StandbyReadinessTest.java");

  @Test
  void unitTests_haveNoTimeoutsOfTheirOwn() throws IOException {
    var found = new TreeSet<String>();
    for (Path root : Modules.testSources()) {
      addTestsWithTimeouts(root, found);
    }

    assertThat(found).hasSameElementsAs(EXCEPTIONS);
  }

  private static void addTestsWithTimeouts(Path root, Set<String> found) throws IOException {
    try (var files = Files.walk(root)) {
      for (Path file : files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
        if (OWN_TIMEOUT.matcher(Files.readString(file)).find()) {
          found.add(file.getFileName().toString());
        }
      }
    }
  }
}
