package io.herald.commands.documents;

import com.google.gson.JsonObject;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Warns about a Service that has another load balancer's annotation, such as Cilium's or kube-vip's
 * request for a specific address, but not the equivalent annotation that Herald reads.
 */
final class ForeignAnnotations {

  private static final String ADDRESS = "loadBalancerIPs";
  private static final String MAC = "kube-vip.io/hwaddr";
  private static final String NODE = "service.cilium.io/node";
  private static final String SHARING = "allow-shared-ip";

  /**
   * An annotation of another load balancer.
   *
   * @param equivalent the annotation that Herald reads instead, without the prefix {@code
   *     metallb.io/}; empty if there is none
   */
  private record Foreign(String name, String product, String equivalent) {}

  private static final List<Foreign> KNOWN =
      List.of(
          new Foreign("io.cilium/lb-ipam-ips", "Cilium", ADDRESS),
          new Foreign("io.cilium/lb-ipam-sharing-key", "Cilium", SHARING),
          new Foreign(MAC, "kube-vip", ""),
          new Foreign("kube-vip.io/loadbalancerIPs", "kube-vip", ADDRESS),
          new Foreign("lbipam.cilium.io/ips", "Cilium", ADDRESS),
          new Foreign("lbipam.cilium.io/sharing-key", "Cilium", SHARING),
          new Foreign("loxilb.io/staticIP", "LoxiLB", ADDRESS),
          new Foreign("projectcalico.org/loadBalancerIPs", "Calico", ADDRESS),
          new Foreign("purelb.io/addresses", "PureLB", ADDRESS),
          new Foreign("purelb.io/allow-shared-ip", "PureLB", SHARING),
          new Foreign(NODE, "Cilium", ""),
          new Foreign(NODE + "-selector", "Cilium", ""));

  private ForeignAnnotations() {}

  static List<ConfigurationProblem> of(Document service) {
    JsonObject spec = Json.child(service.content(), "spec");
    // Check only Services of type LoadBalancer without a loadBalancerClass. A Service with a class
    // may be meant for the other load balancer.
    if (!Json.text(spec, "type").equals("LoadBalancer")
        || !Json.text(spec, "loadBalancerClass").isEmpty()) {
      return List.of();
    }
    Map<String, String> annotations = Json.map(service.metadata(), "annotations");
    return KNOWN.stream()
        .filter(foreign -> annotations.containsKey(foreign.name()))
        .filter(foreign -> !hasEquivalent(foreign, annotations, spec))
        .map(
            foreign ->
                ConfigurationProblem.warning(
                    service.ref(),
                    "metadata.annotations." + foreign.name(),
                    "is an annotation of " + foreign.product() + ", which Herald does not read",
                    fix(foreign, annotations)))
        .toList();
  }

  private static String fix(Foreign foreign, Map<String, String> annotations) {
    if (foreign.name().equals(MAC)) {
      return "remove it, and change the router's reservation to the MAC address that herald explain shows";
    }
    if (foreign.name().startsWith(NODE)) {
      return "select the same nodes in spec.nodeSelectors of its L2Advertisement, because Cilium serves it only on those";
    }
    // Suggest a DHCP pool if the requested address is 0.0.0.0, which is how a Service asks kube-vip
    // for an address from DHCP.
    return "0.0.0.0".equals(annotations.get(foreign.name()))
        ? "remove it; a pool with spec.dhcp leases an address without any annotation"
        : "write metallb.io/" + foreign.equivalent() + ", or remove it";
  }

  private static boolean hasEquivalent(
      Foreign foreign, Map<String, String> annotations, JsonObject spec) {
    return (foreign.equivalent().equals(ADDRESS) && !Json.text(spec, "loadBalancerIP").isEmpty())
        || Stream.of("metallb.io/", "metallb.universe.tf/")
            .anyMatch(prefix -> annotations.containsKey(prefix + foreign.equivalent()));
  }
}
