package io.herald.speaker.startup;

import java.util.Comparator;
import java.util.Optional;

/**
 * A part of a speaker that an update can break although the speaker is ready.
 *
 * @param name distinguishes the parts of a kind of which a speaker has several, such as its BGP
 *     sessions
 */
record SpeakerPart(Kind kind, Optional<String> name) {
  static final Comparator<SpeakerPart> ORDER =
      Comparator.comparing(SpeakerPart::kind).thenComparing(SpeakerPart::toString);

  enum Kind {
    FRR("FRR"),
    /**
     * BGP as a whole, which works if any session is established. It makes nodes with different
     * peers comparable.
     */
    BGP("BGP"),
    BGP_SESSION("BGPPeer"),
    NODE_RULES("the node rules"),
    RULE_FEATURES("a feature of the node rules"),
    /** The rules that are loaded only in a failure. */
    FAILOVER_RULES("the node rules for a failover"),
    ALLOCATOR("the allocator"),
    PERMISSIONS("the allocator's permissions");

    private final String title;

    Kind(String title) {
      this.title = title;
    }

    SpeakerPart part() {
      return new SpeakerPart(this, Optional.empty());
    }

    SpeakerPart named(String name) {
      return new SpeakerPart(this, Optional.of(name));
    }
  }

  /**
   * Returns whether all revisions share this part, so that an update breaks it for the earlier
   * speakers too.
   */
  boolean isShared() {
    return kind == Kind.PERMISSIONS;
  }

  /** Returns whether this part also fails when a BGP peer is down. */
  boolean needsPeer() {
    return kind == Kind.BGP || kind == Kind.BGP_SESSION;
  }

  /** Returns the name of this part in a {@link TrialRecord}, which other releases read too. */
  String key() {
    return kind.name() + name.map("/"::concat).orElse("");
  }

  @Override
  public String toString() {
    return kind.title + name.map(" "::concat).orElse("");
  }
}
