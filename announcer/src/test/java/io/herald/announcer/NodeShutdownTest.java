package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.takeover.OwnLinks;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Views;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Node "a" is about to stop, and answers for an address. The tests use virtual time. */
class NodeShutdownTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  private long now;
  private final Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();
  private final SituationTracker tracker = new SituationTracker("a", wire, () -> now);
  private final NodeShutdown draining = new NodeShutdown(tracker, () -> now);
  private boolean done;
  private int plans;

  /** The plan names these nodes for the address. */
  private void begin(String... candidates) {
    Assignment assignment = plan(candidates);
    wire.put(VIP, new AnnouncedAddress(new Claim(VIP, "a", 4, false), assignment, now));
    tracker.updateLinks(OwnLinks.UNKNOWN.asLeaving());
    draining.begin(() -> done = true);
  }

  private Assignment plan(String... candidates) {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(List.of(new ServiceKey("default", "web"))),
            Stream.of(candidates).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
            4);
    PlanVersion version = new PlanVersion(1, ++plans);
    tracker.applyPlan(Plan.of(version, List.of(assignment), List.of()));
    return assignment;
  }

  private boolean isDone() {
    draining.advance();
    return done;
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE_DOWN", "RESTARTED", "UNKNOWN"})
  void standbyUnreachable_isWaitedForBriefly(NodeStatus status) {
    Views.set(tracker, "b", status, now);
    Views.set(tracker, "c", NodeStatus.UP, now);
    begin("a", "b");
    assertThat(isDone()).isFalse();

    now += Duration.ofSeconds(2).toNanos();
    assertThat(isDone()).isTrue();
  }

  @Test
  void standbyIsBack_addressIsHandedOver_howeverLongThatTakes() {
    Views.set(tracker, "b", NodeStatus.NODE_DOWN, now);
    begin("a", "b");
    Views.set(tracker, "b", NodeStatus.UP, now);

    now += Duration.ofSeconds(3).toNanos();
    assertThat(isDone()).isFalse();
    wire.remove(VIP);
    assertThat(isDone()).isTrue();
  }

  @Test
  void standbyIsLeavingToo_anotherIsAvailable_standbyIsNotWaitedFor() {
    Views.set(tracker, "b", NodeStatus.LEAVING, now);
    Views.set(tracker, "c", NodeStatus.UP, now);
    begin("a", "b");
    assertThat(isDone()).isTrue();
  }

  @Test
  void noStandby_doesNotWait() {
    begin("a");
    assertThat(isDone()).isTrue();
  }
}
