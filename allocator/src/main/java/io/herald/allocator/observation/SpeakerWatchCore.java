package io.herald.allocator.observation;

import io.herald.actors.inbox.Inbox;
import io.herald.allocator.observation.SpeakerWatch.Command;
import io.herald.allocator.observation.SpeakerWatch.Speakers;
import io.herald.model.net.Link;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The logic of {@link SpeakerWatch}, without Akka. It sorts the speakers' reports by whether the
 * allocator can plan with each speaker. Not thread-safe.
 */
public final class SpeakerWatchCore {

  /**
   * The members of the Akka cluster.
   *
   * @param staying those that are up or weakly up
   * @param leaving those that are leaving or exiting
   */
  public record Membership(
      Set<MemberId> staying, Set<MemberId> leaving, Set<MemberId> unreachable) {}

  /** Delivers the replicated reports of all speakers, by node name. */
  public record Reports(Map<String, SpeakerReport> reports) implements Command {}

  /** Says that the {@link Membership} has changed. */
  public enum MembersChanged implements Command {
    CHANGED
  }

  /** The timer messages to read the cluster's membership again. */
  private enum Recheck implements Command {
    /** An unreachable member may have exceeded its timeout. */
    TIMEOUT,
    /** Akka may have updated its state only after it sent the event. */
    LATE_STATE
  }

  /**
   * How long a speaker may be unreachable before the allocator treats it as missing instead of
   * live.
   */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(5);

  private final Inbox<Command> inbox;
  private final Supplier<Membership> membership;
  private final Consumer<Speakers> allocator;
  private final Map<MemberId, Long> unreachableSince = new HashMap<>();
  private Map<String, SpeakerReport> reports = Map.of();
  private @Nullable Speakers lastSent;

  public SpeakerWatchCore(
      Inbox<Command> inbox, Supplier<Membership> membership, Consumer<Speakers> allocator) {
    this.inbox = inbox;
    this.membership = membership;
    this.allocator = allocator;
  }

  /** Handles one message, and tells the allocator if the speakers have changed. */
  public void handle(Command message) {
    if (message instanceof Reports changed) {
      reports = Map.copyOf(changed.reports());
    } else if (message == MembersChanged.CHANGED) {
      inbox.startSingleTimer(Recheck.LATE_STATE, Duration.ofSeconds(1));
    }
    Speakers live = live();
    if (!live.equals(lastSent)) {
      lastSent = live;
      allocator.accept(live);
    }
  }

  Collection<SpeakerReport> reports() {
    return reports.values();
  }

  /**
   * Returns the cluster members that have been unreachable for {@link #UNREACHABLE_TIMEOUT}, which
   * is longer than a load spike lasts. Schedules another check if others are unreachable too.
   */
  Set<MemberId> timedOut(Set<MemberId> unreachable) {
    long now = inbox.nanoTime();
    unreachableSince.keySet().retainAll(unreachable);
    unreachable.forEach(memberId -> unreachableSince.putIfAbsent(memberId, now));
    Set<MemberId> timedOut = new HashSet<>(unreachable);
    timedOut.removeIf(
        memberId -> now - unreachableSince.get(memberId) < UNREACHABLE_TIMEOUT.toNanos());
    if (timedOut.size() < unreachable.size() && !inbox.isTimerActive(Recheck.TIMEOUT)) {
      inbox.startSingleTimer(Recheck.TIMEOUT, UNREACHABLE_TIMEOUT);
    }
    return timedOut;
  }

  /**
   * The state of a speaker in the Akka cluster, which decides whether the allocator plans with it.
   */
  private enum Presence {
    REACHABLE,
    /**
     * The speaker has been unreachable for less than {@link SpeakerWatchCore#UNREACHABLE_TIMEOUT}.
     * It still counts as live, because the allocator's own node may be the one that is cut off.
     */
    BRIEFLY_UNREACHABLE,
    /**
     * The speaker has been unreachable for at least {@link SpeakerWatchCore#UNREACHABLE_TIMEOUT},
     * and counts as missing.
     */
    TIMED_OUT,
    /**
     * The speaker is no longer a full cluster member, but has not announced a shutdown. It counts
     * as missing.
     */
    DEPARTED,
    /**
     * The speaker has announced its shutdown and left the cluster, so the allocator plans without
     * it.
     */
    SHUT_DOWN;

    static Presence of(SpeakerReport report, Membership members, Set<MemberId> timedOut) {
      if (timedOut.contains(report.memberId()) && !report.leaving()) {
        return TIMED_OUT;
      } else if (members.staying().contains(report.memberId())) {
        return members.unreachable().contains(report.memberId()) ? BRIEFLY_UNREACHABLE : REACHABLE;
      } else if (!report.leaving()) {
        return DEPARTED;
      }
      return members.leaving().contains(report.memberId()) ? REACHABLE : SHUT_DOWN;
    }
  }

  private Speakers live() {
    Membership members = membership.get();
    Set<MemberId> timedOut = timedOut(members.unreachable());
    Map<String, SpeakerReport> live = new TreeMap<>();
    Map<String, SpeakerReport> missing = new TreeMap<>();
    Set<String> departed = new TreeSet<>();
    Map<String, List<Link>> links = new TreeMap<>();
    reports.forEach(
        (node, report) -> {
          links.put(node, report.links());

          switch (Presence.of(report, members, timedOut)) {
            case REACHABLE -> live.put(node, report);
            case BRIEFLY_UNREACHABLE -> live.put(node, report.thatIsUnreachable());
            case TIMED_OUT -> missing.put(node, report);
            case DEPARTED -> {
              missing.put(node, report);
              departed.add(node);
            }
            case SHUT_DOWN -> {}
          }
        });
    return new Speakers(live, missing, departed, links, haveAllReported(members));
  }

  private boolean haveAllReported(Membership members) {
    Set<MemberId> reported =
        reports.values().stream().map(SpeakerReport::memberId).collect(Collectors.toSet());
    return members.staying().stream()
        .allMatch(
            memberId -> reported.contains(memberId) || members.unreachable().contains(memberId));
  }
}
