package io.herald.lab;

import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.HostAddresses;
import java.util.LinkedHashMap;
import java.util.Map;

/** The names of the hosts on a lab's LAN. */
public final class HostNames {
  /** The host that the stopwatch runs on. */
  public static final String CLIENT = "client";

  /** The host of the API server, where it has one of its own. */
  public static final String API = "api";

  private HostNames() {}

  /**
   * Returns a node name as in the introductory sample: k8s-master, k8s-node, and then k8s-node-2
   * onwards.
   */
  public static String node(int number) {
    return switch (number) {
      case 1 -> "k8s-master";
      case 2 -> "k8s-node";
      default -> "k8s-node-" + (number - 1);
    };
  }

  /**
   * Every host of a lab with its addresses.
   *
   * @param api whether the API server has a host of its own
   */
  public static Map<String, HostAddresses> all(int nodes, boolean api, AddressPlan plan) {
    var hosts = new LinkedHashMap<String, HostAddresses>();
    for (int i = 1; i <= nodes; i++) {
      hosts.put(node(i), plan.node(i));
    }
    hosts.put(CLIENT, plan.client());
    if (api) {
      hosts.put(API, plan.apiServer());
    }
    return hosts;
  }

  /** The hosts on a separate cluster network, with their addresses there: all but the client. */
  public static Map<String, HostAddresses> onClusterNetwork(int nodes, boolean api) {
    var hosts = all(nodes, api, AddressPlan.clusterNetwork());
    hosts.remove(CLIENT);
    return hosts;
  }
}
