package io.herald.commands.documents;

import com.google.gson.JsonObject;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives placeholder cluster IPs to Services that come from files. The IP families of a Service's
 * cluster IPs decide which addresses it can get, and a Service in a file has none yet, because the
 * API server assigns them. The cluster is assumed to support the IP families of Herald's pools,
 * with IPv4 as the primary one.
 */
final class NewServices {

  private NewServices() {}

  /** Returns the snapshot with placeholder cluster IPs for each Service whose document has none. */
  static ClusterSnapshot complete(ClusterSnapshot snapshot, Documents documents) {
    List<IpFamily> ofCluster = families(snapshot.configuration());
    Map<ServiceKey, Service> services = new HashMap<>(snapshot.services());
    documents.all().stream()
        .filter(d -> d.kind().equals("Service") && d.apiVersion().equals("v1"))
        .filter(NewServices::isNew)
        .map(document -> new ServiceKey(document.namespace(), document.name()))
        .forEach(
            key -> services.computeIfPresent(key, (same, service) -> complete(service, ofCluster)));
    return snapshot.withServices(services);
  }

  private static boolean isNew(Document document) {
    return !(document.content().get("spec") instanceof JsonObject spec)
        || !(spec.has("clusterIP") || spec.has("clusterIPs"));
  }

  private static List<IpFamily> families(Optional<Configuration> configuration) {
    List<AddressPool> pools = configuration.map(Configuration::pools).orElse(List.of());
    List<IpFamily> families = new ArrayList<>();
    for (IpFamily family : IpFamily.values()) {
      if (pools.stream().anyMatch(pool -> pool.has(family))) {
        families.add(family);
      }
    }
    return families.isEmpty() ? List.of(IpFamily.IPV4) : families;
  }

  private static Service complete(Service service, List<IpFamily> ofCluster) {
    List<IpFamily> wanted = service.ipFamilies();
    IpFamily first = wanted.isEmpty() ? ofCluster.get(0) : wanted.get(0);
    boolean dual =
        service.ipFamilyPolicy() == IpFamilyPolicy.REQUIRE_DUAL_STACK
            || (service.ipFamilyPolicy() == IpFamilyPolicy.PREFER_DUAL_STACK
                && ofCluster.size() > 1);
    List<IpFamily> families = dual ? List.of(first, first.other()) : List.of(first);
    return service.withClusterIps(families.stream().map(IpAddress::first).toList());
  }
}
