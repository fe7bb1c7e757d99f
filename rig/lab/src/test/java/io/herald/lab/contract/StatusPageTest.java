package io.herald.lab.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.model.api.EventReason;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.placement.owners.Unannounced.Cause;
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

  static String code() throws IOException {
    var code = new StringBuilder();
    for (var module :
        List.of(
            "model",
            "runtime",
            "actors",
            "configuration",
            "packets",
            "speaker",
            "allocator",
            "placement",
            "announcer",
            "bgp",
            "datapath",
            "dynamic-pools",
            "health",
            "kubernetes",
            "cluster-bootstrap",
            "cluster-view",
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
  void events_areExactlyThoseOfTheCatalogue() throws IOException {
    var page = Files.readString(Checkout.file("docs/status.md"));
    var listed =
        Pattern.compile("(?m)^\\| [^|]+ \\| `([\\w`, ]+)` \\|")
            .matcher(page.substring(page.indexOf("## Events")))
            .results()
            .flatMap(row -> Stream.of(row.group(1).split("`, `")));

    assertThat(listed)
        .hasSameElementsAs(Stream.of(EventReason.values()).map(EventReason::label).toList());
  }

  @Test
  void problems_areExactlyThoseOfTheCatalogue_withTheSeveritiesInTheCode() throws IOException {
    var listed = ProblemTable.severities();
    assertThat(listed.keySet())
        .hasSameElementsAs(Stream.of(ProblemCode.values()).map(ProblemCode::label).toList());

    var created =
        Pattern.compile("\\bProblem\\.(error|degraded|warning)\\(\\s*ProblemCode\\.(\\w+)")
            .matcher(code())
            .results()
            .toList();
    assertThat(created)
        .hasSizeGreaterThan(30)
        .allSatisfy(
            found ->
                assertThat(listed.get(ProblemCode.valueOf(found.group(2)).label()))
                    .as(found.group(2))
                    .contains(found.group(1)));
  }

  @Test
  void catalogues_haveNoUnusedName() throws IOException {
    var code = code();
    assertThat(ProblemCode.values()).allMatch(name -> code.contains("ProblemCode." + name.name()));
    assertThat(EventReason.values()).allMatch(name -> code.contains("EventReason." + name.name()));
  }

  @Test
  void annotations_areAllInTheManual() throws IOException {
    var page = Files.readString(Checkout.file("docs/services.md"));
    assertThat(ServiceAnnotation.values()).allMatch(annotation -> page.contains(annotation.key()));
  }
}
