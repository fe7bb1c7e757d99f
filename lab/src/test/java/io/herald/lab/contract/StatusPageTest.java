package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.placement.Unannounced.Cause;
import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the reasons in {@code docs/status.md} match those in the code. */
class StatusPageTest {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| ([^|]+) \\| `([^`]+)` \\|");

  private static List<MatchResult> rows() throws IOException {
    return ROW.matcher(Files.readString(Checkout.file("docs/status.md"))).results().toList();
  }

  @Test
  void announced_everyCause_isExplained() throws IOException {
    assertThat(rows().stream().filter(row -> row.group(1).startsWith("`Announced`")))
        .extracting(row -> row.group(2))
        .contains(Stream.of(Cause.values()).map(Cause::toString).toArray(String[]::new));
  }

  static String code() throws IOException {
    var code = new StringBuilder();
    for (var module :
        List.of(
            "model",
            "actors",
            "configuration",
            "packets",
            "speaker",
            "allocator",
            "announcer",
            "bgp",
            "datapath",
            "dynamic-pools",
            "health",
            "kubernetes",
            "cluster-bootstrap",
            "commands")) {
      try (Stream<Path> files = Files.walk(Checkout.file(module).resolve("src/main/java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          code.append(Files.readString(file));
        }
      }
    }
    return code.toString();
  }

  @Test
  void reason_each_appearsInTheCode() throws IOException {
    var code = code();
    assertThat(rows()).hasSizeGreaterThan(20);
    assertThat(rows())
        .extracting(row -> '"' + row.group(2) + '"')
        .allSatisfy(reason -> assertThat(code).contains(reason));
  }

  @Test
  void problem_everyCode_isExplained_withItsSeverity() throws IOException {
    var created = Pattern.compile("\\bProblem\\.(error|degraded|warning)\\(\\s*\"(\\w+)\"");
    Map<String, Set<String>> severities = new TreeMap<>();
    created
        .matcher(code())
        .results()
        .forEach(
            found ->
                severities
                    .computeIfAbsent(found.group(2), unused -> new TreeSet<>())
                    .add(found.group(1)));

    assertThat(severities).hasSizeGreaterThan(30);
    assertThat(ProblemTable.severities()).containsAllEntriesOf(severities);
  }
}
