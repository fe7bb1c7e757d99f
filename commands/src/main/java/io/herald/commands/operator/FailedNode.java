package io.herald.commands.operator;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.kubernetes.access.Tree;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An entry of {@code failedNodes} in {@code /state}. The fields are strings, so that a check of a
 * newer release is shown too.
 *
 * @param families the IP families that the node cannot serve
 */
public record FailedNode(
    String node, String check, List<String> families, String message, String fix) {

  static FailedNode of(Tree entry) {
    return new FailedNode(
        entry.text("node"),
        entry.text("check"),
        entry.texts("families"),
        entry.text("message"),
        entry.text("fix"));
  }

  boolean affects(IpAddress address) {
    return families.contains(address.family().toString());
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return message + "; " + fix;
  }

  /** Converts the entry for placement; returns empty if this release does not know the check. */
  Optional<NodeFailure> failure() {
    Set<IpFamily> affected =
        Stream.of(IpFamily.values())
            .filter(family -> families.contains(family.toString()))
            .collect(Collectors.toSet());
    return Stream.of(NodeFailure.Check.values())
        .filter(known -> known.label().equals(check) && !affected.isEmpty())
        .findFirst()
        .map(known -> new NodeFailure(known, affected));
  }
}
