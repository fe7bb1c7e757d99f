package io.herald.placement.owners;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the plan's entries from the chosen owners and standbys. */
record Assignments(Eligibility eligibility, Standbys standbys, int maxCandidates) {

  /** Returns an address's entry as the nodes probably carry it out, without absent standbys. */
  Assignment observed(PlacedAddress placed) {
    List<Candidate> candidates = new ArrayList<>();
    placed.owner().map(EligibleNode::asCandidate).ifPresent(candidates::add);
    boolean unready = placed.evaluated().isUnready();
    standbys.of(placed.address()).stream()
        .limit(unready ? 0 : maxCandidates - 1L)
        .map(EligibleNode::asCandidate)
        .forEach(candidates::add);
    boolean retiring =
        candidates.size() > 1
            && placed
                .owner()
                .flatMap(owner -> placed.evaluated().retiring(owner.node()))
                .isPresent();
    List<Candidate> fallbacks = placed.evaluated().eligibleNodes().possibleStandbys();
    Optional<String> owner = placed.owner().map(EligibleNode::node);
    return new Assignment(
        placed.address(),
        placed.services(),
        candidates,
        placed.epoch(),
        retiring,
        unready || candidates.containsAll(fallbacks) ? List.of() : fallbacks,
        placed.previous().map(before -> before.formerOwnersAfterMoveTo(owner)).orElse(List.of()),
        unready,
        placed.evaluated().sessions(owner));
  }

  /**
   * Returns an address's entry in the plan, which also lists the absent speakers. They stay
   * standbys after all others, so that the other side of a partition can still fail over. A
   * retiring owner's successor stays first, because it already serves the new clients.
   */
  Assignment planned(PlacedAddress placed, Assignment observed) {
    Assignment before = placed.previous().orElse(null);
    List<Candidate> live = observed.candidates();
    if (before == null || (live.isEmpty() && !placed.held())) {
      return observed;
    } else if (placed.held()) {
      Stream<Candidate> substitutes =
          live.stream()
              .filter(node -> eligibility.speakers().passesChecks(node.node(), before.address()));
      return new Assignment(
          before.address(),
          eligibility.speakers().remainingServices(before),
          withAbsent(Stream.concat(before.owner().stream(), substitutes), before),
          before.epoch(),
          before.retiring(),
          observed.fallbacks(),
          before.formerOwners(),
          before.unready() && live.isEmpty(),
          placed.evaluated().sessions(before.lastOwner()));
    } else if (eligibility.keepsSuccessor(placed.evaluated(), before, live.get(0).node())) {
      Stream<Candidate> first = Stream.of(live.get(0), before.successor().orElseThrow());
      return observed
          .withCandidates(withAbsent(Stream.concat(first, live.stream()), before))
          .retiring(true);
    }
    return observed.withCandidates(withAbsent(live.stream(), before));
  }

  /** A replaced owner that has lost the address is left out, because the gate found it unfit. */
  private List<Candidate> withAbsent(Stream<Candidate> first, Assignment before) {
    SpeakerPresences speakers = eligibility.speakers();
    List<Candidate> all = new ArrayList<>(first.distinct().toList());
    for (Candidate former : before.candidates()) {
      Presence presence = speakers.presence(former.node());
      if ((before.isOwnedBy(former.node()) ? presence == Presence.MISSING : presence.isAbsent())
          && speakers.passesChecks(former.node(), before.address())
          && all.stream().noneMatch(listed -> listed.node().equals(former.node()))) {
        all.add(former);
      }
    }
    return all.subList(0, Math.min(all.size(), maxCandidates));
  }
}
