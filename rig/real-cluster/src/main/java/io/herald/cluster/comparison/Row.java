package io.herald.cluster.comparison;

import io.herald.cluster.Network;
import java.util.Locale;

/** The rows of the report, in the order in which they run. */
enum Row {
  OTHER_SILENT("Another node is silent for 12 s"),
  ANNOUNCER_SILENT("The announcing node is silent for 1.5 s"),
  ANNOUNCER_POWER("The announcing node loses power"),
  PROGRAM_COST("The announcing node forwards a packet of a known connection"),
  CILIUM_L2("The announcing node loses power, with Cilium's L2 announcements and default leases"),
  CILIUM_L2_SHORT(
      "The announcing node loses power, with Cilium's L2 announcements and short leases"),
  OTHER_POWER("Another node loses power"),
  DRAIN("The announcing node is drained, and powered off 20 s later"),
  /** The rows above run while the speakers reach their age. Those below would make them older. */
  IDLE("The speakers are idle"),
  ONE_POD_POWER("One pod. Its node announces the address, and is off for 30 s"),
  ONE_POD_POWER_PINNED("One pod. Its node is off for 30 s, and another node announces"),
  ONE_POD_PAUSE("One pod. Its node announces the address, and is paused for 40 s"),
  ONE_POD_PAUSE_PINNED("One pod. Its node is paused for 40 s, and another node announces"),
  ONE_POD_DRAIN("One pod. Another node is drained and rebooted"),
  ONE_POD_UNREADY("One pod. It is not ready for 70 s, but goes on sending");

  private final String description;

  Row(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  /** Whether Cilium announces the address, on a cluster without Herald. */
  boolean isWithoutHerald() {
    return this == CILIUM_L2 || this == CILIUM_L2_SHORT;
  }

  /** Whether the row can be measured on this network. */
  boolean runsOn(Network network) {
    boolean needsCilium = this == PROGRAM_COST || isWithoutHerald();
    return this == ANNOUNCER_POWER || needsCilium != network.hasKubeProxy();
  }

  boolean hasOnePod() {
    return compareTo(IDLE) > 0;
  }

  /** Returns the row's name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
