package io.herald.cluster.week;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.node.Node;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** One port at one address of a Service, to which clients connect. */
public record ServicePort(
    String service, String address, int port, int nodePort, Policy policy, Traffic traffic) {

  /** Returns the ports of a Service object. It has none until it has an address. */
  static List<ServicePort> of(JsonNode service) {
    var spec = service.path("spec");
    var tcp =
        Json.text(spec, "sessionAffinity").equals("ClientIP") ? Traffic.AFFINITY : Traffic.TCP;
    var ports = new ArrayList<ServicePort>();
    for (var address : Json.at(service, "status", "loadBalancer").findValuesAsText("ip")) {
      for (var port : spec.path("ports")) {
        ports.add(
            new ServicePort(
                Json.text(service, "metadata", "name"),
                address,
                port.path("port").asInt(),
                port.path("nodePort").asInt(),
                Policy.valueOf(Json.text(spec, "externalTrafficPolicy")),
                Json.text(port, "protocol").equals("UDP") ? Traffic.UDP : tcp));
      }
    }
    return ports;
  }

  /** Returns what a plain client of this port opens. */
  Kind kind() {
    return traffic == Traffic.UDP ? Kind.FLOW : Kind.CONNECTION;
  }

  InetSocketAddress atAddress() {
    return new InetSocketAddress(Addresses.parse(address), port);
  }

  /** Returns the node port on a node, in the address's family. */
  InetSocketAddress at(Node node) {
    var own = node.host().addresses();
    var host = Addresses.isIpv6(address) ? own.ipv6() : own.ipv4();
    return new InetSocketAddress(Addresses.parse(host), nodePort);
  }

  @Override
  public String toString() {
    return service + " at " + Addresses.inUrl(address) + ":" + port;
  }
}
