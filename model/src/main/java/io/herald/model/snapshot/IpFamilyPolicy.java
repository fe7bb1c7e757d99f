package io.herald.model.snapshot;

/** A Service's {@code spec.ipFamilyPolicy}. */
public enum IpFamilyPolicy {
  /** The Service gets an address of one IP family. This is also the meaning of an absent policy. */
  SINGLE_STACK,
  PREFER_DUAL_STACK,
  REQUIRE_DUAL_STACK
}
