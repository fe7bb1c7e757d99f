package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the pool that the options ask for, and compares it with the existing pools. */
final class RequestedPool {

  private RequestedPool() {}

  /**
   * Returns the advertisement and the pool. The pool is last, so that it never exists without its
   * advertisement: a later run leaves both alone if it finds the pool.
   */
  static List<JsonObject> objects(
      InstallOptions options, InstallFeatures features, String namespace) {
    // A DHCP pool has the same name as in the chart and the manual, because the MAC address of each
    // lease is derived from it. Its addresses are in the nodes' subnet, where clients use ARP.
    String name = options.dhcp ? "dhcp" : "default";
    boolean bgp = !options.dhcp && features.frr() != InstallFeatures.Frr.NOWHERE;
    return List.of(
        object(
            bgp ? "BGPAdvertisement" : "L2Advertisement",
            namespace,
            name,
            Map.of("ipAddressPools", List.of(name))),
        object(
            "IPAddressPool",
            namespace,
            name,
            options.dhcp ? Map.of("dhcp", Map.of()) : Map.of("addresses", options.ranges)));
  }

  /** Returns whether one of {@code pools} is the requested one. */
  static boolean isAmong(InstallOptions options, List<JsonObject> pools) {
    return pools.stream()
        .anyMatch(
            pool ->
                options.dhcp
                    ? Json.has(pool, "spec", "dhcp")
                    : Json.text(pool, "metadata", "name").equals("default")
                        && Json.texts(pool, "spec", "addresses").equals(options.ranges));
  }

  private static JsonObject object(
      String kind, String namespace, String name, Map<String, ?> spec) {
    return Json.object(
        new TreeMap<>(
            Map.of(
                "apiVersion",
                "metallb.io/v1beta1",
                "kind",
                kind,
                "metadata",
                new TreeMap<>(Map.of("name", name, "namespace", namespace)),
                "spec",
                spec)));
  }
}
