package io.herald.lab.kubeproxy;

import java.util.Locale;

/** The transport protocols that the lab supports for a Service's port. */
public enum Protocol {
  TCP,
  UDP;

  /** The nftables keyword for the protocol. */
  String keyword() {
    return name().toLowerCase(Locale.ROOT);
  }
}
