package io.herald.model.plan;

/** A node that may announce an address. */
public record Candidate(String node, LinkSelection links) {

  private static final Interner<Candidate> SHARED = new Interner<>();

  /** Returns the canonical instance, since thousands of addresses have the same candidates. */
  Candidate shared() {
    return SHARED.of(this);
  }
}
