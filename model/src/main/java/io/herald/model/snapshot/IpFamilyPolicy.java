package io.herald.model.snapshot;

/** A Service's {@code spec.ipFamilyPolicy}. */
public enum IpFamilyPolicy {
  /** One family; also the meaning of an absent policy. */
  SINGLE_STACK,
  /** Both families if the Service can get them, else one. */
  PREFER_DUAL_STACK,
  /** Both families or nothing. */
  REQUIRE_DUAL_STACK
}
