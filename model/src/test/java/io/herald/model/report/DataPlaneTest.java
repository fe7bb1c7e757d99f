package io.herald.model.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.DataPlane.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataPlaneTest {

  @Test
  void manual_showsTheSameTable() throws IOException {
    StringBuilder table =
        new StringBuilder(row("Feature", DataPlane::title) + row("---", plane -> "---"));
    for (Feature feature : Feature.values()) {
      table.append(
          row(feature.title(), plane -> plane.support(feature).name().toLowerCase(Locale.ROOT)));
    }

    assertThat(Files.readString(Path.of("../docs/limits.md"))).contains("\n\n" + table + "\n");
  }

  private static String row(String first, Function<DataPlane, String> cell) {
    return Stream.of(DataPlane.values())
        .map(cell)
        .collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
  }
}
