package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.store.Change;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The strategy for Services, the only kind whose server-side behavior Herald's users see: cluster
 * IPs, node ports, and the fields that are cleared when the type changes.
 *
 * <p>Allocations are tracked from the store's changes, so a dry run or a failed write allocates
 * nothing.
 */
final class ServiceStrategy implements Strategy {
  private static final int FIRST_NODE_PORT = 30000;
  private static final int NODE_PORTS = 2768;

  private final List<IpRange> ranges;
  private final Set<String> taken = new HashSet<>();
  private IpAddress[] last;
  private int lastNodePort = FIRST_NODE_PORT;

  /**
   * Cluster IPs come from these prefixes. The first prefix determines the cluster's primary IP
   * family.
   */
  ServiceStrategy(List<String> prefixes) {
    ranges = prefixes.stream().map(prefix -> Cidr.parse(prefix).range()).toList();
    // In a real cluster, the first address belongs to the API server's own Service.
    last = ranges.stream().map(range -> range.first().next()).toArray(IpAddress[]::new);
  }

  /** Updates the allocations after a Service changes. */
  void onChange(Change change) {
    if (change.collection().equals("/services")) {
      if (change.previous() != null) {
        taken.removeAll(given(change.previous()));
      }
      if (change.type() != Change.Type.DELETED) {
        taken.addAll(given(change.object()));
      }
    }
  }

  /** The cluster IPs and node ports of a Service. */
  private static Set<String> given(ObjectNode service) {
    var spec = service.path("spec");
    var given = new HashSet<>(Json.texts(spec.path("clusterIPs")));
    given.addAll(spec.path("ports").findValuesAsText("nodePort"));
    given.add(Json.text(spec, "healthCheckNodePort"));
    given.removeAll(List.of("None", ""));
    return given;
  }

  @Override
  public void complete(ObjectNode service, @Nullable ObjectNode old) {
    var spec = Json.child(service, "spec");
    var before = old == null ? Json.object() : old.path("spec");
    var type = Json.text(spec, "type").isEmpty() ? "ClusterIP" : Json.text(spec, "type");
    spec.put("type", type);
    Json.orElse(spec, "sessionAffinity", "None");
    boolean balanced = type.equals("LoadBalancer");
    if (type.equals("ExternalName")) {
      spec.remove(List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"));
    } else {
      Json.orElse(spec, "internalTrafficPolicy", "Cluster");
      clusterIps(spec, before);
    }
    if (balanced || type.equals("NodePort") || !spec.path("externalIPs").isEmpty()) {
      Json.orElse(spec, "externalTrafficPolicy", "Cluster");
    } else {
      spec.remove("externalTrafficPolicy");
    }
    if (balanced) {
      spec.put(
          "allocateLoadBalancerNodePorts",
          spec.path("allocateLoadBalancerNodePorts").asBoolean(true));
    } else {
      spec.remove(List.of("allocateLoadBalancerNodePorts", "loadBalancerClass"));
    }
    ports(spec, before);
    status(service);
  }

  /** Sets the default ipMode of each load balancer address. */
  private static void status(ObjectNode service) {
    for (var ingress : Json.child(service, "status", "loadBalancer").path("ingress")) {
      if (ingress.has("ip")) {
        Json.orElse((ObjectNode) ingress, "ipMode", "VIP");
      }
    }
  }

  private void clusterIps(ObjectNode spec, JsonNode before) {
    Json.orElse(spec, "ipFamilyPolicy", Json.text(before, "ipFamilyPolicy"));
    Json.orElse(spec, "ipFamilyPolicy", "SingleStack");
    int most = Json.text(spec, "ipFamilyPolicy").equals("SingleStack") ? 1 : ranges.size();
    var wanted = Json.texts(spec.path("clusterIPs"));
    if (wanted.isEmpty() && !Json.text(spec, "clusterIP").isEmpty()) {
      wanted = List.of(Json.text(spec, "clusterIP"));
    }
    if (wanted.isEmpty()) {
      wanted = Json.texts(before.path("clusterIPs"));
    }
    boolean headless = wanted.contains("None");
    var ips = new ArrayList<>(wanted.subList(0, Math.min(wanted.size(), headless ? 1 : most)));
    var families = new LinkedHashSet<String>();
    ips.stream().filter(ip -> !headless).forEach(ip -> families.add(family(IpAddress.parse(ip))));
    families.addAll(Json.texts(spec.path("ipFamilies")));
    ranges.forEach(range -> families.add(family(range.first())));
    var chosen = families.stream().limit(most).toList();
    if (!headless) {
      chosen.stream().skip(ips.size()).forEach(family -> ips.add(free(family)));
      check(ips, Set.copyOf(Json.texts(before.path("clusterIPs"))));
    }
    spec.set("ipFamilies", Json.MAPPER.valueToTree(chosen));
    spec.set("clusterIPs", Json.MAPPER.valueToTree(ips));
    spec.put("clusterIP", ips.get(0));
  }

  private void check(List<String> ips, Set<String> own) {
    for (var ip : ips) {
      if (taken.contains(ip) && !own.contains(ip)) {
        throw ApiException.invalid("spec.clusterIPs: " + ip + ": is already allocated");
      }
    }
  }

  private static String family(IpAddress address) {
    return address.family().toString();
  }

  private String free(String family) {
    for (int i = 0; i < last.length; i++) {
      if (family(last[i]).equals(family)) {
        do {
          last[i] = ranges.get(i).contains(last[i].next()) ? last[i].next() : ranges.get(i).first();
        } while (taken.contains(last[i].toString()));
        return last[i].toString();
      }
    }
    throw ApiException.invalid("spec.ipFamilies: this cluster has no " + family);
  }

  private void ports(ObjectNode spec, JsonNode before) {
    var type = Json.text(spec, "type");
    boolean may = type.equals("LoadBalancer") || type.equals("NodePort");
    boolean must = may && spec.path("allocateLoadBalancerNodePorts").asBoolean(true);
    for (var each : spec.path("ports")) {
      var port = (ObjectNode) each;
      Json.orElse(port, "protocol", "TCP");
      if (Json.text(port, "targetPort").isEmpty()) {
        port.set("targetPort", port.path("port"));
      }
      int wanted = port.path("nodePort").asInt(may ? nodePort(port, before) : 0);
      if (!may || (wanted == 0 && !must)) {
        port.remove("nodePort");
      } else {
        port.put("nodePort", wanted == 0 ? freePort() : wanted);
      }
    }
    if (type.equals("LoadBalancer") && Json.text(spec, "externalTrafficPolicy").equals("Local")) {
      int kept = before.path("healthCheckNodePort").asInt();
      int wanted = spec.path("healthCheckNodePort").asInt(kept);
      spec.put("healthCheckNodePort", wanted == 0 ? freePort() : wanted);
    } else {
      spec.remove("healthCheckNodePort");
    }
  }

  /**
   * Returns the previous node port, so that a client can reapply its manifest without knowing which
   * port the server chose.
   */
  private static int nodePort(JsonNode port, JsonNode before) {
    for (var old : before.path("ports")) {
      if (old.path("port").equals(port.path("port"))
          && old.path("protocol").equals(port.path("protocol"))) {
        return old.path("nodePort").asInt();
      }
    }
    return 0;
  }

  private int freePort() {
    for (int tries = 0; tries < NODE_PORTS; tries++) {
      lastNodePort = FIRST_NODE_PORT + (lastNodePort - FIRST_NODE_PORT + 1) % NODE_PORTS;
      if (!taken.contains(Integer.toString(lastNodePort))) {
        return lastNodePort;
      }
    }
    throw ApiException.internal(
        "no free node port is left; set allocateLoadBalancerNodePorts: false");
  }
}
