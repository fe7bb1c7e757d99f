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
 * @param families the IP families whose addresses the node cannot serve; at least one
 */
public record NodeFailure(Check check, Set<IpFamily> families) {

  /** The health checks that speakers run against each other's nodes. */
  public enum Check {
    FORWARDING("it does not forward connections to Services that other nodes forward"),
    KUBELET("neither its speaker nor its kubelet answers");

    private final String meaning;

    Check(String meaning) {
      this.meaning = meaning;
    }

    /** Returns the name of this check in messages, metrics and JSON, such as {@code kubelet}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public NodeFailure {
    families = Collections.unmodifiableSet(EnumSet.copyOf(families));
  }

  /** Returns a failure of this check that affects both IP families. */
  public static NodeFailure of(Check check) {
    return new NodeFailure(check, EnumSet.allOf(IpFamily.class));
  }

  public boolean affects(IpAddress address) {
    return families.contains(address.family());
  }

  /**
   * Returns a description of the failure that can follow a node's name in a sentence, such as
   * "fails the kubelet check: ...".
   */
  public String describe() {
    String family = families.size() == 1 ? " for " + families.iterator().next() : "";
    return "fails the " + check.label() + " check" + family + ": " + check.meaning;
  }
}
