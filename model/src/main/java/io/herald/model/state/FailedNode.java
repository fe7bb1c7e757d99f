package io.herald.model.state;

import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.NodeFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node that fails a health check, as the list {@code failedNodes} of the speaker's HTTP endpoint
 * {@code /state} shows it. The components are strings, so that the commands can also show a check
 * that only a newer release knows.
 *
 * @param families the IP families whose addresses the node cannot serve
 */
public record FailedNode(
    String node, String check, List<String> families, String message, String fix) {

  /** The advice that operators are shown for a node that is down or fails the kubelet check. */
  public static final String CHECK_NODE =
      "check whether that node has lost power or its network, hangs, or has Kubernetes stopped";

  public static FailedNode of(String node, NodeFailure failure) {
    String fix =
        switch (failure.check()) {
          case FORWARDING ->
              "check kube-proxy's rules, the forward chain of the firewall and the LAN port of that node";
          case KUBELET -> CHECK_NODE;
        };
    return new FailedNode(
        node,
        failure.check().label(),
        Records.texts(failure.families()),
        "it " + failure.describe(),
        fix);
  }

  public boolean affects(IpAddress address) {
    return families.contains(address.family().toString());
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return message + "; " + fix;
  }

  /**
   * Converts this JSON entry back to a {@link NodeFailure}. The result is empty if this release
   * does not know the check or any of the IP families.
   */
  public Optional<NodeFailure> failure() {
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
