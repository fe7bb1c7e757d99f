package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The speakers of one run of {@link Placement}, and what each may keep by its {@link Presence}. */
final class SpeakerPresences {

  private final PlacementInput input;
  private final SortedMap<String, Speaker> reported = new TreeMap<>();
  private final Map<String, Presence> presences = new HashMap<>();
  private final NodeHealth health;

  /** For each address, the claim with the highest epoch. */
  private final Map<IpAddress, Claim> takeovers = new HashMap<>();

  SpeakerPresences(PlacementInput input, PlacementSettings settings, NodeHealth health) {
    this.input = input;
    this.health = health;
    for (String name : input.missing().nodes()) {
      Node node = input.snapshot().nodes().get(name);
      if (node != null && !node.leaving()) {
        presences.put(name, Presence.MISSING);
      }
    }
    input.missing().onLiveNodes().stream()
        .filter(report -> presences.containsKey(report.node()))
        .forEach(report -> add(report, Presence.REPLACED, settings));
    for (SpeakerReport report : input.speakers()) {
      add(report, report.unreachable() ? Presence.UNREACHABLE : Presence.REACHABLE, settings);
    }
    input.claims().stream()
        .sorted(Comparator.comparingLong(Claim::epoch).thenComparing(Claim::node))
        .forEach(claim -> takeovers.put(claim.address(), claim));
  }

  private void add(SpeakerReport report, Presence presence, PlacementSettings settings) {
    Node node = input.snapshot().nodes().get(report.node());
    presences.put(report.node(), presence);
    reported.put(report.node(), Speaker.of(report, presence, node, settings.ignoreExcludeLabel()));
  }

  Presence presence(String node) {
    return presences.getOrDefault(node, Presence.GONE);
  }

  Set<String> nodes(Predicate<Presence> wanted) {
    return presences.keySet().stream()
        .filter(node -> wanted.test(presence(node)))
        .collect(Collectors.toSet());
  }

  /** Returns the speakers whose nodes can be ranked, by name: the live and the replaced ones. */
  SortedMap<String, Speaker> reported() {
    return reported;
  }

  /** Returns the node that has taken the address over, or else its last owner. */
  Optional<String> holder(Assignment before) {
    return Optional.ofNullable(takeovers.get(before.address()))
        .filter(takeover -> takeover.epoch() > before.epoch())
        .map(Claim::node)
        .or(before::lastOwner);
  }

  /**
   * Returns the address's planned owner if its speaker is absent, no other node has taken the
   * address over, and one of its Services still has it.
   */
  Optional<String> absentOwner(IpAddress address) {
    Optional<Assignment> before = input.previous().assignment(address);
    return before
        .flatMap(this::holder)
        .filter(node -> presence(node).isAbsent() && before.get().isOwnedBy(node))
        .filter(node -> !remainingServices(before.get()).isEmpty());
  }

  Set<String> replacedOwner(IpAddress address) {
    return absentOwner(address)
        .filter(node -> presence(node) == Presence.REPLACED)
        .map(Set::of)
        .orElse(Set.of());
  }

  boolean isWithdrawn(IpAddress address) {
    return input
        .previous()
        .assignment(address)
        .filter(before -> before.owner().isEmpty() && before.lastOwner().isPresent())
        .isPresent();
  }

  /**
   * Returns whether an address stays on an owner whose speaker is absent, although that node is not
   * among the eligible ones. A missing owner stays unless it fails a health check that another node
   * passes, and a replaced one stays if no node may announce the address.
   */
  boolean isHeld(EvaluatedAddress address) {
    RankedNodes others = address.eligibleNodes();
    return absentOwner(address.address())
        .filter(
            owner ->
                others.isEmpty()
                    || (presence(owner) == Presence.MISSING
                        && (passesChecks(owner, address.address())
                            || others.best().get(0).failsCheck())))
        .isPresent();
  }

  /**
   * Returns whether an address that no node may announce stays on its live owner, because a missing
   * standby may have taken it over. Withdrawing the address and announcing it again would raise its
   * epoch, which would undo that takeover when the partition heals. The address does not stay
   * against the operator's wish, or if it might go to a node with stand-ins instead.
   */
  boolean awaitsMissingStandby(EvaluatedAddress address) {
    Assignment before = input.previous().assignment(address.address()).orElse(null);
    if (before == null || !address.eligibleNodes().isEmpty()) {
      return false;
    }
    Speaker owner = holder(before).filter(before::isOwnedBy).map(reported::get).orElse(null);
    return owner != null
        && owner.availability() == EligibleNode.Availability.AVAILABLE
        && before.candidates().stream().anyMatch(node -> presence(node.node()) == Presence.MISSING)
        && !presences.containsValue(Presence.REPLACED)
        && !remainingServices(before).isEmpty()
        && address.users().stream().anyMatch(user -> user.requirements().covers(owner.node()));
  }

  boolean passesChecks(String node, IpAddress address) {
    return !health.fails(node, address.family());
  }

  /** Returns the Services of an assignment that still have its address. */
  SortedSet<ServiceKey> remainingServices(Assignment before) {
    SortedSet<ServiceKey> services = new TreeSet<>(before.services());
    services.removeIf(
        key -> !input.addressesByService().getOrDefault(key, List.of()).contains(before.address()));
    return services;
  }
}
