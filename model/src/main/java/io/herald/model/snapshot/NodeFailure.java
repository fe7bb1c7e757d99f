package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * A health check that a node fails although its kernel is alive.
 *
 * @param families the IP families whose addresses the node cannot serve, at least one
 */
public record NodeFailure(Check check, Set<IpFamily> families) {

  /** The checks that speakers run against each other's nodes. */
  public enum Check {
    FORWARDING("it does not forward connections to Services that other nodes forward"),
    KUBELET("neither its speaker nor its kubelet answers");

    private final String meaning;

    Check(String meaning) {
      this.meaning = meaning;
    }

    /** The name in messages, metrics and JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public NodeFailure {
    families = Collections.unmodifiableSet(EnumSet.copyOf(families));
  }

  /** A failure that affects both IP families. */
  public static NodeFailure of(Check check) {
    return new NodeFailure(check, EnumSet.allOf(IpFamily.class));
  }

  public boolean affects(IpAddress address) {
    return families.contains(address.family());
  }

  /** Describes the failure, to follow a node's name: "fails the kubelet check: ...". */
  public String describe() {
    String family = families.size() == 1 ? " for " + families.iterator().next() : "";
    return "fails the " + check.label() + " check" + family + ": " + check.meaning;
  }
}
