package io.herald.cluster.conformance;

import java.util.Locale;

/** The ways in which Herald is installed for Kubernetes' tests. */
enum Installation {
  DEFAULT("target/manifests/base"),
  SPREAD("target/manifests/overlays/spread");

  private final String manifests;

  Installation(String manifests) {
    this.manifests = manifests;
  }

  String manifests() {
    return manifests;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
