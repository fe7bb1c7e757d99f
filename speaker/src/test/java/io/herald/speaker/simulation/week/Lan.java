package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.report.TakeoverHarm;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the node that gets each address's packets. It replaces the real announcers: a node
 * announces as soon as its own copy of the plan says so, the higher epoch wins, and a hand-over
 * leaves no gap.
 */
final class Lan {
  /** The time in which the speakers notice that a node has stopped responding. */
  static final long TAKEOVER = 250 * MS;

  /** How long a node must be silent before a takeover may cut connections. */
  private static final long SILENT_NODE_TIMEOUT = 5000 * MS;

  enum State {
    ANSWERED,
    /** Nobody answers ARP. Clients that have cached the node's MAC address still send to it. */
    WITHDRAWN,
    /** The announcing node has lost power, so clients no longer send to it. */
    LOST
  }

  /**
   * The last announcement of an address.
   *
   * @param since when the state has last changed
   * @param decision empty if the address has come to the node through a failover
   */
  record Announcement(Host host, long epoch, State state, long since, Optional<Decision> decision) {
    Announcement in(State next, long now) {
      return new Announcement(host, epoch, next, now, decision);
    }

    boolean answered() {
      return state == State.ANSWERED;
    }
  }

  private final Cluster cluster;
  private final Map<IpAddress, Announcement> announcements = new HashMap<>();
  private final Map<Claim, Decision> decisions = new HashMap<>();

  Lan(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the address's last announcement, or null if there has been none. */
  Announcement of(IpAddress address) {
    return announcements.get(address);
  }

  void decided(IpAddress address, String owner, long epoch, Decision decision) {
    decisions.put(new Claim(address, owner, epoch, false), decision);
  }

  /** Carries out the plan that a node has. */
  void follow(Host host) {
    for (Assignment planned : host.plan.assignments().values()) {
      Announcement last = of(planned.address());
      boolean current = last == null || planned.epoch() >= last.epoch;
      if (current && planned.isOwnedBy(host.name)) {
        announce(planned.address(), host, planned.epoch());
      } else if (current && planned.owner().isEmpty()) {
        withdraw(planned.address(), host);
      } else if (silentOwner(planned).isPresent()) {
        awaitTakeovers();
      }
    }
  }

  void lostPower(Host host) {
    announcements.replaceAll(
        (address, last) -> last.host == host ? last.in(State.LOST, cluster.now) : last);
    if (cluster.hosts.stream().noneMatch(any -> any.powered)) {
      // The plan is lost with the last node, so the epochs start again.
      announcements.clear();
    }
  }

  void awaitTakeovers() {
    cluster.after(TAKEOVER, this::takeOver);
    cluster.after(SILENT_NODE_TIMEOUT, this::takeOver);
  }

  /** Lets the first standby with a speaker announce each address whose node is silent. */
  private void takeOver() {
    for (Host host : cluster.speakers()) {
      for (Assignment planned : host.plan.assignments().values()) {
        Announcement last = of(planned.address());
        if (!planned.isOwnedBy(host.name)
            && silentOwner(planned).filter(owner -> isDue(planned, owner, host)).isPresent()
            && withSpeakers(planned).limit(1).anyMatch(host.name::equals)) {
          announce(planned.address(), host, Math.max(planned.epoch(), last.epoch) + 1);
          cluster.election.allocator().ifPresent(Allocator::requestPass);
        }
      }
    }
  }

  /**
   * Returns the announcing node if it is silent, or else its planned successor if that has failed.
   */
  private Optional<Host> silentOwner(Assignment planned) {
    Announcement last = of(planned.address());
    if (last == null) {
      return Optional.empty();
    }
    if (last.host.failed || (last.host.cutOff && planned.isOwnedBy(last.host.name))) {
      return Optional.of(last.host);
    }

    return cluster.hosts.stream()
        .filter(host -> host.failed && planned.epoch() > last.epoch && planned.isOwnedBy(host.name))
        .findAny();
  }

  private boolean isDue(Assignment planned, Host owner, Host standby) {
    long silence = cluster.now - owner.silentSince;
    return silence >= SILENT_NODE_TIMEOUT
        || (silence >= TAKEOVER
            && planned
                .candidate(standby.name)
                .map(
                    candidate ->
                        TakeoverHarm.of(planned, candidate, owner.reportsBeforeSilence, this::isUp))
                .filter(harm -> !harm.cutsConnections())
                .isPresent());
  }

  private boolean isUp(String node) {
    return cluster.hosts.stream().anyMatch(host -> host.name.equals(node) && !host.silent);
  }

  private Stream<String> withSpeakers(Assignment planned) {
    return planned.candidates().stream()
        .map(Candidate::node)
        .filter(
            node ->
                cluster.speakers().stream()
                    .anyMatch(host -> !host.cutOff && host.name.equals(node)));
  }

  /** Returns the takeovers that a plan does not show yet. */
  Set<Claim> claimsNewerThan(Plan plan) {
    Set<Claim> claims = new HashSet<>();
    announcements.forEach(
        (address, last) -> {
          if (last.answered()
              && last.epoch > plan.assignment(address).map(Assignment::epoch).orElse(0L)) {
            claims.add(new Claim(address, last.host.name, last.epoch, false));
          }
        });
    return claims;
  }

  private void announce(IpAddress address, Host host, long epoch) {
    Optional<Decision> decision =
        Optional.ofNullable(decisions.get(new Claim(address, host.name, epoch, false)));
    Announcement next = new Announcement(host, epoch, State.ANSWERED, cluster.now, decision);
    Announcement last = announcements.put(address, next);
    if (last == null || last.host != host || !last.answered()) {
      cluster.note(host.name, "announces " + address);
    }
    if (last != null && last.host != host) {
      cluster.clients.moved(address, last, next);
    }
  }

  private void withdraw(IpAddress address, Host host) {
    Announcement last = of(address);
    if (last != null && last.host == host && last.answered()) {
      cluster.note(host.name, "stops answering for " + address);
      announcements.put(address, last.in(State.WITHDRAWN, cluster.now));
    }
  }
}
