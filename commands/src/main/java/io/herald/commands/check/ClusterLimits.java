package io.herald.commands.check;

import io.herald.commands.doctor.DoctorChecks;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.Documents;
import io.herald.commands.preview.AllocatorDecisions;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.model.table.Table;
import io.herald.placement.noderules.NodeRulesAddressTable;
import io.herald.placement.noderules.VirtualMacRequests;
import io.herald.placement.owners.AddressHolders;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Warns about Herald's limits that the Services and Nodes of a cluster exceed in total, such as the
 * number of spread addresses. Each warning is attached to an object that is beyond the limit.
 */
final class ClusterLimits {

  // Herald is designed for up to 10,000 Services, and for up to 300 spread addresses if there are
  // more than 10 nodes. The speakers do not enforce these limits.
  private static final int MAX_SERVICES = 10_000;
  private static final int MAX_SPREAD_ADDRESSES = 300;
  private static final int FEW_NODES = 10;

  private static final String SPREAD = "metadata.annotations." + ServiceAnnotation.SPREAD.key();
  private static final String VIRTUAL_MAC =
      "metadata.annotations." + ServiceAnnotation.VIRTUAL_MAC.key();

  private final AllocatorDecisions decisions;
  private final ClusterSnapshot snapshot;

  /**
   * The Services that Herald allocates or announces, oldest first. The allocator uses the same
   * order when only some Services can get a feature, such as a virtual MAC address.
   */
  private final List<Service> services;

  private final Map<IpAddress, List<Service>> servicesByAddress = new LinkedHashMap<>();
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  private ClusterLimits(AllocatorDecisions decisions) {
    this.decisions = decisions;
    snapshot = decisions.facts().snapshot();
    services =
        snapshot.services().values().stream()
            .filter(
                service -> decisions.isOurs(service) || decisions.announcesForeign(service.key()))
            .sorted(Comparator.comparing(Service::created).thenComparing(Service::key))
            .toList();
    for (Service service : services) {
      decisions
          .announced(service.key())
          .forEach(
              address ->
                  servicesByAddress
                      .computeIfAbsent(address, unused -> new ArrayList<>())
                      .add(service));
    }
  }

  /**
   * Returns the warnings about cluster-wide limits, and those of {@link ServiceLimits} for each
   * Service.
   */
  static List<ConfigurationProblem> of(Documents documents, AllocatorDecisions decisions) {
    ClusterLimits limits = new ClusterLimits(decisions);
    limits.eachService(documents);
    limits.nodes(
        documents.all().stream().filter(document -> document.kind().equals("Node")).toList());
    limits.nodeAddresses();
    limits.virtualMacs();
    limits.spreadAddresses();
    limits.spreadProbes();
    limits.nodeRulesTable();
    return limits.problems.stream().distinct().toList();
  }

  private void eachService(Documents documents) {
    for (Service service : services) {
      documents
          .find(service.ref())
          .ifPresent(
              found -> problems.addAll(ServiceLimits.of(service, found.content(), snapshot)));
    }
    snapshot
        .configuration()
        .ifPresent(all -> problems.addAll(PrefixLimits.ofRequests(all.pools(), services)));
    if (services.size() > MAX_SERVICES) {
      warn(
          services.get(MAX_SERVICES).ref(),
          "",
          "there are %d Services, and Herald is sized for %d"
              .formatted(services.size(), MAX_SERVICES),
          "watch the allocator's memory and log, or put Services behind an ingress controller");
    }
  }

  private void nodes(List<Document> nodes) {
    int speakers = DoctorChecks.MAX_SPEAKERS;
    // Compare the number of Nodes with the limit on speakers only if the Nodes come from files. In
    // a running cluster, some nodes may have no speaker, and doctor counts the real speakers.
    if (nodes.size() > speakers && nodes.get(speakers).asWritten()) {
      warn(
          nodes.get(speakers).ref(),
          "",
          "there are %d nodes, and Herald supports %d speakers".formatted(nodes.size(), speakers),
          "run the speakers on fewer nodes, with a nodeSelector in their DaemonSet");
    }
    if (nodes.size() > DoctorChecks.MAX_NODES) {
      warn(
          nodes.get(DoctorChecks.MAX_NODES).ref(),
          "",
          "there are %d nodes, and Herald supports %d nodes"
                  .formatted(nodes.size(), DoctorChecks.MAX_NODES)
              + (nodes.size() > NodeList.MAX_NODES
                  ? "; Herald cannot detect the failure of nodes without a speaker"
                  : ""),
          "watch the speakers' memory and CPU use, and raise their limits if necessary");
    }
  }

  private void nodeAddresses() {
    AddressHolders holders = new AddressHolders(snapshot.nodes(), List.of());
    for (Service service : services) {
      boolean onNode =
          Stream.concat(service.ingress().stream(), service.externalIps().stream())
              .anyMatch(address -> !holders.of(address).isEmpty());
      if (onNode && snapshot.nodes().size() > 1) {
        warn(
            service.ref(),
            "",
            "has a node's main address, so it cannot fail over",
            "give it an address that no node has");
      }
    }
  }

  private void virtualMacs() {
    Set<IpAddress> granted = new HashSet<>();
    for (Service service : services.stream().filter(ClusterLimits::wantsVirtualMac).toList()) {
      for (IpAddress address : decisions.announced(service.key())) {
        if (!isOnLayer2(address)) {
          warn(
              service.ref(),
              VIRTUAL_MAC,
              "has no effect, because no L2Advertisement covers the Service's pool",
              "remove it, or add an L2Advertisement");
        } else if (granted.size() < VirtualMacRequests.MAX_ADDRESSES) {
          granted.add(address);
        } else if (!granted.contains(address)) {
          warn(
              service.ref(),
              VIRTUAL_MAC,
              "at most %d addresses get a virtual MAC address"
                  .formatted(VirtualMacRequests.MAX_ADDRESSES),
              "remove the annotation from this Service or another");
        }
      }
    }
  }

  private static boolean wantsVirtualMac(Service service) {
    return service
        .annotations()
        .getOrDefault(ServiceAnnotation.VIRTUAL_MAC.key(), "")
        .strip()
        .equalsIgnoreCase("true");
  }

  private boolean isOnLayer2(IpAddress address) {
    return snapshot.configuration().stream()
        .anyMatch(
            all ->
                all.pools().stream()
                    .filter(pool -> pool.contains(address))
                    .allMatch(
                        pool -> all.l2Advertisements().stream().anyMatch(ad -> ad.covers(pool))));
  }

  private void spreadAddresses() {
    List<List<Service>> spread =
        servicesByAddress.values().stream()
            .filter(all -> all.stream().allMatch(Annotations::wantsSpreading))
            .toList();
    for (List<Service> sharing : spread) {
      if (sharing.stream()
              .flatMap(service -> service.ports().stream())
              .filter(Ports::isTcpOrUdp)
              .count()
          > Ports.MAX_LISTED) {
        warn(
            sharing.get(0).ref(),
            "spec.ports",
            "the address has more than %d ports, so traffic to all its ports is spread, even to unused ones"
                .formatted(Ports.MAX_LISTED),
            "divide the ports among several addresses");
      }
    }
    int nodes = snapshot.nodes().size();
    if (spread.size() > MAX_SPREAD_ADDRESSES && (nodes == 0 || nodes > FEW_NODES)) {
      warn(
          spread.get(MAX_SPREAD_ADDRESSES).get(0).ref(),
          SPREAD,
          "more than %d addresses are spread, so with more than %d nodes, long-lived connections can be reset after pods move"
              .formatted(MAX_SPREAD_ADDRESSES, FEW_NODES),
          "spread only the Services that need it");
    }
  }

  private void spreadProbes() {
    List<Service> spread = services.stream().filter(Annotations::wantsSpreading).toList();
    // A Service that is exempt from probes causes no warning, because its owner has chosen that.
    List<Service> allowed = spread.stream().filter(service -> service.exposure().probed()).toList();
    if (!allowed.isEmpty() && allowed.stream().allMatch(service -> service.probePort() == 0)) {
      warn(
          allowed.get(0).ref(),
          SPREAD,
          "no spread Service can be probed, so a node with a broken pod network keeps getting connections",
          "also spread a TCP Service without source ranges or session affinity");
    }
    Set<ServicePort> ports = new HashSet<>();
    for (Service service : spread) {
      service.ports().stream().filter(Ports::isTcpOrUdp).forEach(ports::add);
      if (ports.size() > Ports.MAX_LISTED) {
        warn(
            service.ref(),
            "spec.ports",
            "only the first %d ports of all spread Services are probed".formatted(Ports.MAX_LISTED),
            "make sure that the firewalls of all nodes allow the other ports");
        return;
      }
    }
  }

  /**
   * Warns about addresses whose pods and source ranges do not fit into the {@link
   * NodeRulesAddressTable}, from which the speakers build their nftables rules. That table is
   * replicated in parts of a limited size. Like the allocator, this method fills each part with the
   * smallest entries first.
   */
  private void nodeRulesTable() {
    Map<IpAddress, Integer> sizes = new HashMap<>();
    servicesByAddress.forEach(
        (address, all) ->
            sizes.put(
                address, all.stream().mapToInt(service -> entrySize(service, address)).sum()));
    int[] used = new int[Table.PARTS];
    for (IpAddress address :
        servicesByAddress.keySet().stream()
            .sorted()
            .sorted(Comparator.comparing(sizes::get))
            .toList()) {
      int part = Table.partOf(address);
      used[part] += sizes.getOrDefault(address, 0);
      if (used[part] > NodeRulesAddressTable.MAX_PER_PART) {
        warn(
            servicesByAddress.getOrDefault(address, List.of()).get(0).ref(),
            "",
            "the node rules have no room left for %s, so they neither skip its pods on dead nodes nor answer ping"
                .formatted(address),
            "reduce the pods, ports or source ranges of the largest Services");
      }
    }
  }

  private int entrySize(Service service, IpAddress address) {
    int pods = ServiceLimits.podPorts(service, address.family(), snapshot);
    return service.exposure().sourceRanges().size()
        + (service.localTrafficOnly() || pods > NodeRulesAddressTable.MAX_PER_SERVICE ? 0 : pods);
  }

  private void warn(ObjectRef object, String field, String message, String fix) {
    problems.add(ConfigurationProblem.warning(object, field, message, fix));
  }
}
