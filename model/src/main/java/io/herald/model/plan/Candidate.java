package io.herald.model.plan;

/**
 * The owner or a standby of an address, with the interfaces on which that node announces the
 * address or would do so.
 */
public record Candidate(String node, LinkSelection links) {

  private static final Interner<Candidate> SHARED = new Interner<>();

  /**
   * Returns the interned instance that is equal to this one. That saves memory, because thousands
   * of addresses have the same owner and standbys.
   */
  Candidate shared() {
    return SHARED.of(this);
  }
}
