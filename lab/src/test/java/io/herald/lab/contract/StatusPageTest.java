package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.placement.Unannounced.Cause;
import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  private static String code() throws IOException {
    var code = new StringBuilder();
    for (var module :
        List.of(
            "allocator",
            "announcer",
            "bgp",
            "datapath",
            "pools",
            "health",
            "kubernetes",
            "cluster-bootstrap",
            "commands")) {
      try (Stream<Path> files = Files.walk(Checkout.file(module).resolve("src/main/java"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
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
  void problem_everyCode_isExplained() throws IOException {
    var created = Pattern.compile("\\bProblem\\.(?:error|degraded|warning)\\(\\s*\"(\\w+)\"");
    var codes = created.matcher(code()).results().map(found -> '`' + found.group(1) + '`').toList();
    assertThat(codes).hasSizeGreaterThan(30);
    assertThat(Files.readString(Checkout.file("docs/troubleshooting.md"))).contains(codes);
  }
}
