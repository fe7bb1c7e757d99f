package io.herald.lab.bench.heartbeats;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.placement.owners.Placement;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementSettings;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The plan that the allocator computes for a cluster of identical nodes. */
final class PlacedServices {
  /** This many Services give the nodes of a group nearly every possible standby order. */
  private static final int FOR_EACH_NODE = 10;

  private static final IpRange POOL = IpRange.parse("10.0.0.0/16");

  private PlacedServices() {}

  /** Ten Services for each of these nodes, with an address each. */
  static Plan on(Collection<String> nodes) {
    Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
    for (int i = 0; i < nodes.size() * FOR_EACH_NODE; i++) {
      var address = IpAddress.parse("10.0.%d.%d".formatted(i / 256, i % 256));
      held.put(new ServiceKey("default", "service-" + i), List.of(address));
    }
    var link = new Link("eth0", 2, MacAddress.ZERO, true, true, List.of());
    var speakers =
        nodes.stream()
            .map(
                node ->
                    new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false))
            .toList();
    var input =
        new PlacementInput(snapshot(nodes, held.keySet()), held, speakers, Plan.EMPTY, Set.of());
    var settings =
        new PlacementSettings(false, false, PlacementSettings.DEFAULT_MAX_CANDIDATES, "bench");
    return Placement.place(input, settings, new PlanVersion(1, 1)).plan();
  }

  private static ClusterSnapshot snapshot(Collection<String> nodes, Set<ServiceKey> services) {
    var pool = new AddressPool("all", Map.of(), List.of(POOL), true, false, Optional.empty());
    var everywhere =
        new L2Advertisement("all", Set.of(), List.of(), List.of(), Set.of(), List.of(), List.of());
    var endpoints = new Endpoints(true, new TreeSet<>(nodes));
    return new ClusterSnapshot(
        by(services, PlacedServices::service),
        by(services, service -> endpoints),
        by(nodes, node -> new Node(node, Map.of(), false, false, Set.of())),
        Map.of(),
        Optional.of(new Configuration(List.of(pool), List.of(everywhere), BgpConfiguration.NONE)),
        List.of(),
        PendingConfiguration.NONE);
  }

  private static <K, V> Map<K, V> by(Collection<K> keys, Function<K, V> value) {
    return keys.stream().collect(Collectors.toMap(Function.identity(), value));
  }

  private static Service service(ServiceKey key) {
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
        false,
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
