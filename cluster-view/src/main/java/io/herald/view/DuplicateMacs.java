package io.herald.view;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds interfaces of different nodes that have the same MAC address. That is an error if Herald
 * uses one of them, and otherwise a warning. Unused interfaces that also have the same IP address
 * are not reported, because each is in a private network, such as a virtual machine's NAT network.
 */
final class DuplicateMacs {

  private record Card(SpeakerReport report, Link link) {
    /** Returns whether the speakers' or a Service's address is in a subnet of this interface. */
    boolean isInUsedSubnet(Plan plan) {
      return IpAddress.tryParse(report.memberId().host()).filter(link::isOnLink).isPresent()
          || plan.assignments().keySet().stream().anyMatch(link::isOnLink);
    }

    boolean isSelected(Plan plan) {
      return plan.assignments().values().stream()
          .flatMap(assignment -> assignment.candidate(report.node()).stream())
          .anyMatch(candidate -> candidate.links().includes(link.name()));
    }

    @Override
    public String toString() {
      return link.name() + " of " + report.node();
    }
  }

  private DuplicateMacs() {}

  static List<Problem> of(List<SpeakerReport> reports, Plan plan) {
    Map<MacAddress, List<Card>> cards = new TreeMap<>();
    for (SpeakerReport report : reports) {
      for (Link link : report.links()) {
        link.macs()
            .filter(mac -> !mac.equals(MacAddress.ZERO))
            .forEach(
                mac ->
                    cards
                        .computeIfAbsent(mac, unused -> new ArrayList<>())
                        .add(new Card(report, link)));
      }
    }
    return cards.entrySet().stream()
        .flatMap(same -> problem(same.getKey(), same.getValue(), plan).stream())
        .toList();
  }

  private static Optional<Problem> problem(MacAddress mac, List<Card> cards, Plan plan) {
    List<String> nodes =
        cards.stream().map(card -> card.report.node()).distinct().sorted().toList();
    if (nodes.size() < 2) {
      return Optional.empty();
    }
    boolean inUsedSubnet = cards.stream().anyMatch(card -> card.isInUsedSubnet(plan));
    if (!inUsedSubnet && shareAnAddress(cards)) {
      return Optional.empty();
    }
    boolean used = inUsedSubnet || cards.stream().anyMatch(card -> card.isSelected(plan));
    return Optional.of(
        Problem.error(
                ProblemCode.DUPLICATE_MAC,
                String.join(", ", nodes),
                "the interfaces %s have the same hardware address %s, as those of cloned machines do%s"
                    .formatted(
                        cards.stream()
                            .map(Card::toString)
                            .sorted()
                            .collect(Collectors.joining(", ")),
                        mac,
                        used ? "" : "; Herald announces nothing on them"),
                "give each of these interfaces its own MAC address, because a switch that connects them sends the traffic of one node to the other")
            .warningIf(!used));
  }

  private static boolean shareAnAddress(List<Card> cards) {
    List<Cidr> shared = new ArrayList<>(cards.get(0).link.subnets());
    cards.forEach(card -> shared.retainAll(card.link.subnets()));
    return shared.stream().anyMatch(subnet -> !subnet.address().isLinkLocal());
  }
}
