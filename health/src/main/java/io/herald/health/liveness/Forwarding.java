package io.herald.health.liveness;

/** The result of this speaker's forwarding probes through another node. */
public enum Forwarding {
  /** There is nothing to probe, or the probes get no answer through any node. */
  UNKNOWN,
  PASSING,
  /** Probes of the API server's Service are lost, and the tenants' Services do not clear it. */
  DEGRADED,
  /** No probe gets an answer, although the same probes do through another node. */
  FAILING
}
