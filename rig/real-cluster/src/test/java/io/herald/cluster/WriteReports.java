package io.herald.cluster;

import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * The places where Herald must report that writes are slow or refused.
 *
 * @param since when the fault began
 */
record WriteReports(TestCluster herald, Terminal terminal, Instant since) {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Each command starts a JVM, which takes CPU time from the speakers. */
  private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(5);

  /** Returns the places that do not report slow writes in time. */
  Set<String> silentAboutSlowWrites() {
    return silent("writes to the API server are slow", "", "herald_api_writes_slow");
  }

  /** Returns the places that do not report refused writes, with the webhook's name, in time. */
  Set<String> silentAboutRefusedWrites() {
    return silent(
        "writes to the API server are refused",
        WriteFaults.REFUSING_WEBHOOK,
        "herald_api_writes_failing");
  }

  private Set<String> silent(String words, String cause, String gauge) {
    Map<String, BooleanSupplier> places = new LinkedHashMap<>();
    places.put(gauge, () -> isOneOnAnySpeaker(gauge));
    places.put("log", () -> hasLine(logs(), words, ""));
    for (var command : List.of("status", "doctor")) {
      places.put(
          command,
          () -> hasLine(terminal.run("bin/kubectl-herald " + command).output(), words, cause));
    }
    long deadline = System.nanoTime() + LIMIT.toNanos();
    places.values().removeIf(BooleanSupplier::getAsBoolean);
    while (!places.isEmpty() && System.nanoTime() < deadline) {
      Sleep.during(BETWEEN_CHECKS);
      places.values().removeIf(BooleanSupplier::getAsBoolean);
    }
    Figures.print(
        "\"" + words + "\"",
        places.isEmpty() ? "reported everywhere" : "missing from " + places.keySet());
    return places.keySet();
  }

  private boolean isOneOnAnySpeaker(String gauge) {
    var one = Pattern.compile(gauge + "(\\{.*\\})? 1(\\.0)?").asMatchPredicate();
    return herald.cluster().nodes().stream()
        .anyMatch(node -> SpeakerExpectations.ask(node, "/metrics").lines().anyMatch(one));
  }

  /** The command fails while a kubelet is starting. */
  private String logs() {
    var command =
        "-n herald-system logs -l app.kubernetes.io/name=herald --tail=-1 --since-time="
            + since.truncatedTo(ChronoUnit.SECONDS);
    return herald.cluster().kubectl(command.split(" ")).output();
  }

  private static boolean hasLine(String text, String words, String cause) {
    return text.toLowerCase(Locale.ROOT)
        .lines()
        .anyMatch(line -> line.contains(words.toLowerCase(Locale.ROOT)) && line.contains(cause));
  }
}
