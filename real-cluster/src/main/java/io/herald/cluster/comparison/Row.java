package io.herald.cluster.comparison;

import java.util.Locale;

/** The rows of the report, in the order in which they run. */
enum Row {
  OTHER_SILENT("Another node is silent for 12 s"),
  ANNOUNCER_SILENT("The announcing node is silent for 1.5 s"),
  ANNOUNCER_POWER("The announcing node loses power"),
  OTHER_POWER("Another node loses power"),
  DRAIN("The announcing node is drained, and powered off 20 s later"),
  /** This row is last, so that the other rows run while the speakers reach their age. */
  IDLE("The speakers are idle");

  private final String description;

  Row(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  /** Returns the row's name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
