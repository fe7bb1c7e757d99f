package io.herald.commands.preview;

import io.herald.model.config.Configuration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Predicts the allocator's decisions from Kubernetes objects alone, without querying the speakers.
 * It assumes that every Node has a live speaker whose interfaces reach every address. If there is
 * no EndpointSlice at all, it also assumes that every Service has a ready pod on every node. It
 * does no I/O.
 */
public final class Preview {

  private static final List<Cidr> EVERYWHERE =
      List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0"), Cidr.parse("fe80::1/64"));

  private final PreviewSettings settings;
  private final Map<ServiceKey, String> announcers;

  /**
   * Creates a preview.
   *
   * @param announcers the node that currently announces each Service, where that is known
   */
  public Preview(PreviewSettings settings, Map<ServiceKey, String> announcers) {
    this.settings = settings;
    this.announcers = announcers;
  }

  public AllocatorDecisions decisions(ClusterSnapshot snapshot) {
    List<Link> links = new ArrayList<>();
    Stream.concat(
            Stream.of("eth0"),
            snapshot.configuration().stream()
                .map(Configuration::l2Advertisements)
                .flatMap(List::stream)
                .flatMap(advertisement -> advertisement.interfaces().stream()))
        .distinct()
        .forEach(name -> links.add(link(name, links.size() + 1)));
    List<SpeakerReport> speakers =
        snapshot.nodes().keySet().stream()
            .sorted()
            .map(node -> new SpeakerReport(node, new MemberId(node + ":0#0"), links, false))
            .toList();
    return new AllocatorDecisions(
        new AllocatorDecisions.Facts(
            withEndpoints(snapshot),
            speakers,
            presentPlan(snapshot),
            Set.of(),
            Optional.empty(),
            settings));
  }

  private static Link link(String name, int index) {
    return new Link(name, index, MacAddress.ZERO, true, true, EVERYWHERE);
  }

  private static ClusterSnapshot withEndpoints(ClusterSnapshot snapshot) {
    if (!snapshot.endpoints().isEmpty()) {
      return snapshot;
    }
    Endpoints everywhere = new Endpoints(true, new TreeSet<>(snapshot.nodes().keySet()));
    Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
    snapshot.services().keySet().forEach(key -> endpoints.put(key, everywhere));
    return snapshot.withEndpoints(endpoints);
  }

  /**
   * Reconstructs the current plan, with the node that announces each Service as the owner of its
   * addresses. The prediction needs it because the allocator leaves an address with its owner if it
   * can.
   */
  private Plan presentPlan(ClusterSnapshot snapshot) {
    Map<IpAddress, Assignment> assignments = new TreeMap<>();
    new TreeMap<>(announcers)
        .forEach(
            (key, node) -> {
              Service service = snapshot.services().get(key);
              if (service != null) {
                for (IpAddress address : service.ingress()) {
                  assignments.put(
                      address,
                      new Assignment(
                          address,
                          new TreeSet<>(Set.of(key)),
                          List.of(new Candidate(node, LinkSelection.ALL)),
                          1));
                }
              }
            });
    return Plan.of(new PlanVersion(1, 1), assignments.values(), List.of());
  }

  /**
   * Returns the Services whose addresses or node would change if the cluster changed from the first
   * snapshot to the second, sorted by name.
   */
  public List<ServiceChange> changes(ClusterSnapshot snapshot, ClusterSnapshot proposed) {
    AllocatorDecisions present = decisions(snapshot);
    AllocatorDecisions future = decisions(proposed);
    return proposed.services().values().stream()
        .filter(future::isOurs)
        .map(service -> change(service, present, future))
        .filter(ServiceChange::isChange)
        .sorted(Comparator.comparing(ServiceChange::service))
        .toList();
  }

  private ServiceChange change(
      Service service, AllocatorDecisions present, AllocatorDecisions future) {
    ServiceKey key = service.key();
    List<IpAddress> before = service.ingress();
    List<IpAddress> after = future.allocated(key);
    String nodeBefore = ServiceChange.NO_NODE;
    String nodeAfter = ServiceChange.NO_NODE;
    if (!future.facts().snapshot().nodes().isEmpty()) {
      nodeBefore = before.isEmpty() ? ServiceChange.NO_NODE : announcer(key, before, present);
      nodeAfter = owner(after, future);
      boolean nameable = announcers.containsKey(key) && before.equals(after);
      if (!nodeAfter.equals(ServiceChange.NO_NODE) && !nameable) {
        nodeAfter = ServiceChange.UNKNOWN_NODE;
      }
    }
    return new ServiceChange(
        key,
        before,
        after,
        nodeBefore,
        nodeAfter,
        reason(key, before, after, future, future.eventMessages(key)),
        reason(key, before, after, future, future.causes(key)));
  }

  private String announcer(ServiceKey key, List<IpAddress> addresses, AllocatorDecisions present) {
    boolean nobody =
        present.facts().snapshot().configuration().isPresent()
            && owner(addresses, present).equals(ServiceChange.NO_NODE);
    return announcers.getOrDefault(
        key, nobody ? ServiceChange.NO_NODE : ServiceChange.UNKNOWN_NODE);
  }

  private static String owner(List<IpAddress> addresses, AllocatorDecisions decisions) {
    return addresses.stream()
        .flatMap(address -> owner(address, decisions).stream())
        .findFirst()
        .orElse(ServiceChange.NO_NODE);
  }

  private static Optional<String> owner(IpAddress address, AllocatorDecisions decisions) {
    return decisions
        .owner(address)
        .or(
            () ->
                Optional.of(ServiceChange.NODES_WITH_BGP)
                    .filter(bgp -> decisions.isRouted(address)));
  }

  private static String reason(
      ServiceKey key,
      List<IpAddress> before,
      List<IpAddress> after,
      AllocatorDecisions future,
      List<String> eventMessages) {
    if (before.equals(after)) {
      return after.stream()
          .flatMap(address -> explanation(address, future).stream())
          .distinct()
          .collect(Collectors.joining("; "));
    }
    return eventMessages.isEmpty()
        ? future.unassigned(key).map(Object::toString).orElse("")
        : String.join("; ", eventMessages);
  }

  private static Optional<String> explanation(IpAddress address, AllocatorDecisions future) {
    return future.owner(address).isEmpty() && future.isRouted(address)
        ? Optional.of("announced over BGP")
        : future.explanation(address);
  }
}
