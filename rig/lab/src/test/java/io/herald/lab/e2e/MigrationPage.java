package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.util.ArrayList;
import java.util.List;

/** The commands in docs/migrating.md, grouped by step. */
final class MigrationPage {
  /** The page's choice for kubectl 1.20, which the lab may have. */
  private static final String OVERLAY = "manifests/overlays/metallb-system";

  private static final String FILE = "docs/migrating.md";
  private static final String KUBECTL = "       kubectl ";

  private final List<String> lines = Cluster.read(Checkout.file(FILE)).lines().toList();

  /**
   * The arguments of kubectl in one step, a string for each command.
   *
   * @param title the bold words that the numbered step begins with
   */
  List<String> commands(String title) {
    var commands = new ArrayList<String>();
    boolean inside = false;
    for (var line : lines) {
      if (line.matches("\\d+\\. .*")) {
        inside = line.contains("**" + title);
      } else if (inside && line.startsWith(KUBECTL)) {
        commands.add(line.substring(KUBECTL.length()).replace("\"$MANIFESTS\"", OVERLAY));
      }
    }
    assertThat(commands).as("commands of the step \"%s\" in %s", title, FILE).isNotEmpty();
    return commands;
  }
}
