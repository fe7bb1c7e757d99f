package io.herald.announcer.takeover;

import static io.herald.announcer.takeover.Row.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The tables of combinations in {@code takeover-table.md}, computed from {@link Takeover#decide}.
 */
class DecisionTableTest {
  private static final Path PAGE = Path.of("takeover-table.md");

  /** Marks a value that does not affect the adjacent rows. */
  private static final String ANY = "·";

  private record Value(String label, Consumer<Row> means) {}

  private record Dimension(String title, List<Value> values) {}

  /** The dimensions that decide the outcome on their own come first. The plan's epoch is 1. */
  private static final List<Dimension> DIMENSIONS =
      List.of(
          new Dimension("carrier", List.of(is("no", Row::noCarrier), is("yes", row -> {}))),
          new Dimension(
              "outranked", List.of(is("yes", row -> row.competitor("z", 9)), is("no", row -> {}))),
          new Dimension("eligible", List.of(is("no", Row::notEligible), is("yes", row -> {}))),
          new Dimension(
              "plan says",
              List.of(
                  is("me", row -> row.plan(1, ME, "o")), is("other", row -> row.plan(1, "o", ME)))),
          new Dimension(
              "epoch seen",
              List.of(
                  is("none", row -> {}),
                  is("the plan's", row -> row.seen(1)),
                  is("higher", row -> row.seen(3)))),
          new Dimension(
              "this node",
              List.of(
                  is("silent", row -> {}),
                  is("back", Row::resumes),
                  is("answers", row -> row.own(1)),
                  is("took over", row -> row.own(2)))),
          new Dimension(
              "the other",
              List.of(
                  is("up", row -> row.owner(NodeStatus.UP)),
                  is("settled", row -> row.owner(NodeStatus.UP).ownerSettled()),
                  is("leaving", row -> row.owner(NodeStatus.LEAVING)),
                  is("speaker down", row -> row.owner(NodeStatus.SPEAKER_DOWN)),
                  is("node down", row -> row.owner(NodeStatus.NODE_DOWN)),
                  is("unknown", row -> row.owner(NodeStatus.UNKNOWN)))),
          new Dimension(
              "the LAN says",
              Stream.of(LanProbeState.values())
                  .map(probe -> is(probeLabel(probe), row -> row.probe(probe)))
                  .toList()));

  /**
   * The dimensions for a node that answers, has a carrier, and is neither outranked nor about to
   * stop.
   */
  private static final List<Dimension> TRAFFIC =
      List.of(
          new Dimension(
              "what others have",
              List.of(
                  is("is here, too", row -> row.plan(1, ME, "o").own(1)),
                  is("is missing", row -> row.plan(1, ME, "o").own(1).better("o")),
                  is("is missing for 200 ms", row -> row.plan(1, ME, "o").own(1).outdoneBy("o")))),
          new Dimension(
              "such a node is",
              Stream.of(NodeStatus.values())
                  .map(status -> is(label(status), row -> row.peer("o", status)))
                  .toList()));

  private static Value is(String label, Consumer<Row> means) {
    return new Value(label, means);
  }

  private static String probeLabel(LanProbeState probe) {
    return switch (probe) {
      case NOT_PROBED -> "not probed";
      case PENDING -> "probing";
      default -> label(probe);
    };
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  @ParameterizedTest
  @MethodSource("tables")
  void referencePage_matchesTheComputedDecisions(List<Dimension> dimensions) throws IOException {
    String table = table(dimensions);
    String header = table.substring(0, table.indexOf('\n'));
    String onPage =
        Files.readString(PAGE)
            .lines()
            .dropWhile(line -> !line.equals(header))
            .takeWhile(line -> line.startsWith("|"))
            .collect(Collectors.joining("\n"));

    assertThat(onPage.equals(table))
        .as("announcer/takeover-table.md is stale; its table must be%n%n%s%n%n", table)
        .isTrue();
  }

  static Stream<List<Dimension>> tables() {
    return Stream.of(DIMENSIONS, TRAFFIC);
  }

  private static String table(List<Dimension> dimensions) {
    List<String> titles =
        Stream.concat(dimensions.stream().map(Dimension::title), Stream.of("decision")).toList();
    return Stream.concat(
            Stream.of(titles, titles.stream().map(title -> "---").toList()),
            rows(dimensions, row -> {}).stream())
        .map(cells -> "| " + String.join(" | ", cells) + " |")
        .collect(Collectors.joining("\n"));
  }

  /**
   * Returns the cells for the remaining dimensions, given the values of the earlier ones. Values
   * that lead to the same rows share those rows, and appear only in the first.
   */
  private static List<List<String>> rows(List<Dimension> dimensions, Consumer<Row> given) {
    if (dimensions.isEmpty()) {
      return List.of(List.of(decision(given)));
    }
    Map<List<List<String>>, List<String>> labels = new LinkedHashMap<>();
    for (Value value : dimensions.get(0).values()) {
      labels
          .computeIfAbsent(
              rows(dimensions.subList(1, dimensions.size()), given.andThen(value.means())),
              unused -> new ArrayList<>())
          .add(value.label());
    }
    List<List<String>> all = new ArrayList<>();
    labels.forEach(
        (rows, shared) -> {
          String cell = labels.size() == 1 ? ANY : String.join(", ", shared);
          for (List<String> row : rows) {
            String first = row == rows.get(0) ? cell : "";
            all.add(Stream.concat(Stream.of(first), row.stream()).toList());
          }
        });
    return all;
  }

  private static String decision(Consumer<Row> given) {
    Row row = Row.row("");
    given.accept(row);
    return Takeover.decide(row.situation()).getClass().getSimpleName();
  }
}
