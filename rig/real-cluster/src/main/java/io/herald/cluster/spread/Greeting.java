package io.herald.cluster.spread;

import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Host;
import io.herald.lab.node.Node;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a pod tells a client about their connection.
 *
 * @param node the pod's node
 * @param client the client's address as the pod sees it
 */
public record Greeting(String pod, String node, String client) {
  public static Greeting parse(String line) throws IOException {
    String[] words = line.strip().split(" ", -1);
    if (words.length < 3) {
      throw new IOException("this is no greeting: " + line);
    }
    return new Greeting(words[0], words[1], words[2]);
  }

  /**
   * The node whose service proxy translates the connection. If the pod is elsewhere, it sees that
   * node as its client. Through Cilium's tunnel, it sees the node's address in the pod network.
   */
  public String entry(List<Node> nodes) {
    return nodes.stream()
        .filter(each -> isFrom(each.host()) || isFromPodNetworkOf(each))
        .map(Node::name)
        .findFirst()
        .orElse(node);
  }

  private boolean isFromPodNetworkOf(Node other) {
    var pods = AddressPlan.podNetwork(other.number());
    return Stream.of(pods.ipv4(), pods.ipv6())
        .map(Cidr::parse)
        .anyMatch(network -> IpAddress.tryParse(client).filter(network::contains).isPresent());
  }

  /** Whether the pod sees one of this host's addresses. */
  public boolean isFrom(Host host) {
    return client.equals(host.addresses().ipv4()) || client.equals(host.addresses().ipv6());
  }

  /** Whether the connection has state on this node, and so breaks if the node fails. */
  public boolean dependsOn(Node failed) {
    return node.equals(failed.name()) || isFrom(failed.host());
  }
}
