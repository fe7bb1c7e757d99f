package io.herald.speaker.simulation;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The objects in the Kubernetes API: a Node for each machine and a Service for each address. */
final class Services {
  private static final Configuration EVERYWHERE =
      new Configuration(
          List.of(
              new AddressPool(
                  "all",
                  Map.of(),
                  List.of(IpRange.parse("192.168.1.0/24")),
                  true,
                  false,
                  Optional.empty())),
          List.of(
              new L2Advertisement(
                  "all", Set.of(), List.of(), List.of(), Set.of(), List.of(), List.of())),
          BgpConfiguration.NONE);

  private final Map<String, Node> nodes = new HashMap<>();
  private final Map<ServiceKey, Service> services = new HashMap<>();
  private final Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
  final Map<ServiceKey, List<IpAddress>> held = new HashMap<>();

  Services(List<Machine> machines, List<IpAddress> addresses) {
    machines.forEach(
        machine ->
            nodes.put(machine.name, new Node(machine.name, Map.of(), false, false, Set.of())));
    addresses.forEach(address -> serve(address, false, nodes.keySet()));
  }

  /**
   * Allows only this machine to announce the address, because the pods run there and traffic stays
   * local.
   */
  void serveOnlyOn(Machine machine, IpAddress address) {
    serve(address, true, Set.of(machine.name));
  }

  /** Makes a node keep its existing clients and get no new ones. */
  void retire(Machine machine) {
    Map<String, String> labels = Map.of(Node.RETIRING_LABEL, "");
    nodes.put(machine.name, new Node(machine.name, labels, false, false, Set.of()));
  }

  private void serve(IpAddress address, boolean local, Collection<String> on) {
    ServiceKey key = new ServiceKey("default", address.toString());
    services.put(key, service(key, local));
    endpoints.put(key, new Endpoints(true, new TreeSet<>(on)));
    held.put(key, List.of(address));
  }

  ClusterSnapshot snapshot() {
    return new ClusterSnapshot(
        services,
        endpoints,
        nodes,
        Map.of(),
        Optional.of(EVERYWHERE),
        List.of(),
        PendingConfiguration.NONE);
  }

  private static Service service(ServiceKey key, boolean local) {
    return new Service(
        key,
        "uid of " + key,
        "1",
        Instant.EPOCH,
        Map.of(),
        Map.of(),
        true,
        Optional.empty(),
        Optional.empty(),
        local,
        0,
        IpFamilyPolicy.SINGLE_STACK,
        List.of(IpFamily.IPV4),
        List.of(IpAddress.parse("10.96.0.1")),
        List.of(new ServicePort("TCP", 80)),
        Map.of(),
        List.of(),
        false,
        Map.of(),
        false,
        List.of(),
        0,
        false,
        Exposure.NONE,
        Map.of(),
        Omissions.NONE);
  }
}
