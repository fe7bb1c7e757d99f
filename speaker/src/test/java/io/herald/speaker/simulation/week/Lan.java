package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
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
  /** The time in which the speakers notice that a node has lost power. */
  static final long TAKEOVER = 250 * MS;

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
      } else if (isOrphaned(planned)) {
        cluster.after(TAKEOVER, this::takeOver);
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
    cluster.after(TAKEOVER, this::takeOver);
  }

  /** Lets the first standby with a speaker announce each address whose node has failed. */
  private void takeOver() {
    for (Host host : cluster.speakers()) {
      for (Assignment planned : host.plan.assignments().values()) {
        Announcement last = of(planned.address());
        if (isOrphaned(planned)
            && !planned.isOwnedBy(host.name)
            && withSpeakers(planned).limit(1).anyMatch(host.name::equals)) {
          announce(planned.address(), host, Math.max(planned.epoch(), last.epoch) + 1);
          cluster.election.allocator().ifPresent(Allocator::requestPass);
        }
      }
    }
  }

  /** Returns whether either the announcing node or its planned successor has failed. */
  private boolean isOrphaned(Assignment planned) {
    Announcement last = of(planned.address());
    return last != null
        && (last.host.failed
            || (planned.epoch() > last.epoch
                && cluster.hosts.stream()
                    .anyMatch(host -> host.failed && planned.isOwnedBy(host.name))));
  }

  private Stream<String> withSpeakers(Assignment planned) {
    return planned.candidates().stream()
        .map(Candidate::node)
        .filter(node -> cluster.speakers().stream().anyMatch(host -> host.name.equals(node)));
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
