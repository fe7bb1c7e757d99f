package io.herald.cluster.conformance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.cluster.RealCluster;
import io.herald.cluster.TestCluster;
import io.herald.cluster.spread.Workload;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How the client of Kubernetes' tests reaches the addresses of the pool. Not thread-safe. */
final class ClientRoutes {
  static final String POOL = "192.168.1.128/26";

  /**
   * The tests treat any source address in the nodes' /16 as a sign that the client's address was
   * not preserved.
   */
  private static final String SOURCE = "10.77.0.1";

  private final Namespace client;

  /** The UID of the Service for which each address was opened. */
  private final Map<String, String> opened = new HashMap<>();

  /** Gives the client an address outside the LAN, for which it is the nodes' router. */
  ClientRoutes(RealCluster cluster) {
    client = cluster.clientHost().namespace();
    // A router sends ARP requests from its LAN address.
    client.sysctl("ipv4/conf/all/arp_announce", "2");
    client.ip("addr add " + SOURCE + "/32 dev lo", "route add prohibit " + POOL);
    var route = "route add " + SOURCE + " via " + cluster.clientHost().addresses().ipv4();
    cluster.nodes().forEach(node -> node.namespace().ip(route));
  }

  void openAll() {
    open(POOL);
  }

  /**
   * Makes a Service's address reachable once it is spread. Spreading takes a few seconds, in which
   * a short test would pass without it. The address then stays reachable for as long as that
   * Service exists, so that a test which expects no answer checks the cluster itself.
   *
   * @param change the type of the watch event
   */
  void openWhenSpread(String change, ObjectNode service) {
    var uid = Json.text(service, "metadata", "uid");
    if (change.equals("DELETED")) {
      List.copyOf(opened.keySet()).stream()
          .filter(address -> uid.equals(opened.get(address)))
          .forEach(this::close);
      return;
    }
    for (var address : TestCluster.addresses(service)) {
      if (uid.equals(opened.get(address))) {
        continue;
      }
      if (Workload.isSpread(service)) {
        open(address);
        opened.put(address, uid);
      } else if (opened.containsKey(address)) {
        close(address);
      }
    }
  }

  private void open(String destination) {
    client.ip("route replace " + destination + " dev " + Lan.INTERFACE + " src " + SOURCE);
  }

  private void close(String address) {
    client.ip("route del " + address);
    opened.remove(address);
  }
}
