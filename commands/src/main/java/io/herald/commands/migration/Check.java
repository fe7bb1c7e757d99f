package io.herald.commands.migration;

import java.util.Locale;

/** The checks of {@code preflight}, each of which a user can skip. */
enum Check {
  /** Herald accepts the configuration, and knows all its fields. */
  CONFIGURATION,

  /** The speakers will have an FRR if there are BGP peers. */
  BGP,

  /** The images start on every node. The ports are tested with them. */
  IMAGES,

  /** The nodes reach each other's TCP ports. */
  PORTS;

  /** A reason not to replace MetalLB, with its remedy. */
  record Refusal(Check check, String reason, String fix) {}

  Refusal refuse(String reason, String fix) {
    return new Refusal(this, reason, fix);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
