package io.herald.model.snapshot;

/** A Service's {@code spec.ipFamilyPolicy}. */
public enum IpFamilyPolicy {
  /** The Service gets an address of one IP family. This is also the meaning of an absent policy. */
  SINGLE_STACK,
  /** The Service gets addresses of both IP families if that is possible, and otherwise of one. */
  PREFER_DUAL_STACK,
  /** The Service gets addresses of both IP families, or none at all. */
  REQUIRE_DUAL_STACK
}
