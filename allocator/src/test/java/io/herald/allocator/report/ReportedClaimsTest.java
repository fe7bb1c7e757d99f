package io.herald.allocator.report;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.api.Move;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.testing.ServiceBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReportedClaimsTest {

  private static final IpAddress V4 = IpAddress.parse("192.0.2.10");
  private static final IpAddress V6 = IpAddress.parse("2001:db8::10");

  private final List<Event> events = new ArrayList<>();
  private final ReportedClaims announcements = new ReportedClaims(events::add);
  private final Service web = service("web").build();

  private static ClusterSnapshot snapshot(Service service) {
    return new ClusterSnapshot(
        Map.of(service.key(), service),
        Map.of(),
        Map.of(),
        Map.of(),
        Optional.empty(),
        List.of(),
        PendingConfiguration.NONE);
  }

  private Plan plan(long epoch) {
    return Plan.of(
        new PlanVersion(1, 1), List.of(assignment(V4, epoch), assignment(V6, epoch)), List.of());
  }

  private Assignment assignment(IpAddress address, long epoch) {
    return new Assignment(
        address,
        new TreeSet<>(Set.of(web.key())),
        List.of(new Candidate("a", LinkSelection.ALL)),
        epoch);
  }

  private void announced(IpAddress address, String node, long epoch) {
    announcements.onAnnounced(new Claim(address, node, epoch, false), plan(1), snapshot(web));
  }

  private List<String> nodes() {
    return events.stream().map(Event::node).toList();
  }

  @Test
  void bothAddressesOfOneService_oneEventPerNode() {
    announced(V4, "a", 1);
    announced(V6, "a", 1);
    announced(V4, "b", 2);
    announced(V6, "b", 2);
    announced(V4, "a", 3);

    assertThat(nodes()).containsExactly("a", "b", "a");
  }

  @Test
  void serviceRecreatedUnderTheSameName_isReportedAgain() {
    announced(V4, "a", 1);

    Service again = ServiceBuilder.from(web).uid("another").build();
    announcements.onAnnounced(new Claim(V4, "a", 1, false), plan(1), snapshot(again));

    assertThat(nodes()).containsExactly("a", "a");
    assertThat(events.get(1).regarding().uid()).isEqualTo("another");
  }

  @Test
  void serviceDeletedAndRestored_isReportedAgain() {
    announced(V4, "a", 1);
    announcements.retainServices(Set.of());
    announced(V4, "a", 1);

    assertThat(nodes()).containsExactly("a", "a");
  }

  @Test
  void takeover_hasMetalLbsText_andItsCauseInAnEventOfItsOwn() {
    announcements.onAnnounced(new Claim(V4, "b", 2, true), plan(1), snapshot(web));
    announcements.reportTakeovers(
        Map.of(V4, new Move("a", "b", Instant.EPOCH, "b took over from a")));

    assertThat(events)
        .map(event -> event.reason() + ": " + event.message())
        .containsExactly(
            "nodeAssigned: announcing from node \"b\" with protocol \"layer2\"",
            "FailedOver: b took over from a");
  }

  @Test
  void claims_countOnlyIfAheadOfThePlanAndFromLiveNodes() {
    announced(V4, "b", 2);
    announced(V6, "c", 1);

    assertThat(announcements.newerThan(plan(1))).containsExactly(new Claim(V4, "b", 2, false));
    announcements.retainNodes(Set.of("a", "c"));
    assertThat(announcements.newerThan(plan(1))).isEmpty();
  }

  @Test
  void claimWithLowerEpoch_doesNotReplaceAHigherOne() {
    announced(V4, "b", 3);
    announced(V4, "c", 2);

    assertThat(announcements.newerThan(plan(1))).containsExactly(new Claim(V4, "b", 3, false));
  }

  @Test
  void claimThatThePlanHasConfirmed_forgotten() {
    announced(V4, "b", 2);

    assertThat(announcements.newerThan(plan(2))).isEmpty();
    assertThat(announcements.newerThan(plan(1))).isEmpty();
  }
}
