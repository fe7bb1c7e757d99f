package io.herald.lab.contract;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the table of problems in {@code docs/troubleshooting.md}. */
public final class ProblemTable {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `([\\w`, ]+)` \\| ((?:error|degraded|warning| or )+) \\|");

  private ProblemTable() {}

  /** Returns the severities of each code. */
  public static Map<String, Set<String>> severities() throws IOException {
    Map<String, Set<String>> severities = new TreeMap<>();
    for (var row :
        ROW.matcher(Files.readString(Checkout.file("docs/troubleshooting.md")))
            .results()
            .toList()) {
      Stream.of(row.group(1).split("`, `"))
          .forEach(code -> severities.put(code, Set.of(row.group(2).split(" or "))));
    }
    return severities;
  }
}
