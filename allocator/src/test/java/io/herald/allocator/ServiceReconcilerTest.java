package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.report.ReportedClaims;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.plan.Planner;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import io.herald.placement.routes.Routers;
import io.herald.placement.spread.SpreadSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the state that one allocation pass hands to the next. */
class ServiceReconcilerTest {

  private static final String VIP = "192.168.1.210";
  private static final List<SpeakerReport> SPEAKERS = List.of(speaker("a"), speaker("b"));

  private final Planner planner =
      new Planner(
          Plan.EMPTY,
          /* coldStart= */ false,
          new PlacementSettings(false, false, PlacementSettings.DEFAULT_MAX_CANDIDATES, "a"),
          new Random(1),
          PassCheck.never());
  private final ServiceReconciler reconciler =
      new ServiceReconciler(
          new AllocatorSettings(
              "a",
              "herald-system",
              Optional.empty(),
              false,
              false,
              true,
              true,
              Duration.ZERO,
              new SpreadSettings(true, Set.of(), Set.of(), Duration.ofSeconds(5))),
          update -> {},
          event -> {},
          routes -> {},
          plan -> {},
          new ReportedClaims(event -> {}),
          PassCheck.never());

  @Test
  void lastPodOnTheOwnersNodeIsRemoved_addressFollowsTheOtherPods_afterTenSeconds() {
    assertThat(ownerAfter(0, "a")).isEqualTo("a");
    assertThat(ownerAfter(5, "b")).isEqualTo("a");
    assertThat(ownerAfter(14, "b")).isEqualTo("a");
    assertThat(ownerAfter(15, "b")).isEqualTo("b");
  }

  /** The Service is not a load balancer, so Herald assigns it no address. */
  @Test
  void externalIp_isAnnouncedAsLongAsThatIsRequested() {
    ServiceBuilder service = ServiceBuilder.service("s").noLoadBalancer();
    assertThat(ownerAfter(0, "a", service.externalIps(VIP).build())).isIn("a", "b");
    assertThat(ownerAfter(1, "a", service.externalIps().build())).isEqualTo("nobody");
  }

  /**
   * Returns the owner of the address after a pass at that second, with the Service's pod on {@code
   * pod}.
   */
  private String ownerAfter(int second, String pod) {
    // Without this condition, the address would start on the node that MetalLB elects.
    var announced = new ServiceCondition(ServiceCondition.ANNOUNCED, true, "Announced", "");
    return ownerAfter(
        second,
        pod,
        ServiceBuilder.service("near")
            .preferringSameNode()
            .assigned("p", VIP)
            .conditions(Map.of(announced.type(), announced))
            .build());
  }

  private String ownerAfter(int second, String pod, Service service) {
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            Map.of(service.key(), service),
            Map.of(service.key(), new Endpoints(true, new TreeSet<>(Set.of(pod)))),
            Map.of("a", node("a"), "b", node("b")),
            Map.of(),
            Optional.of(
                new Configuration(
                    List.of(Pools.permissive(Pools.pool("p", "192.168.1.0/24"))),
                    List.of(
                        new L2Advertisement(
                            "all", Set.of(), List.of(), List.of(), Set.of(), List.of(), List.of())),
                    BgpConfiguration.NONE)),
            List.of(),
            PendingConfiguration.NONE);
    var pass =
        new ServiceReconciler.Pass(
            snapshot,
            planner,
            SpeakerRoster.of(SPEAKERS),
            1,
            AllocatorState.ALLOCATING,
            true,
            Routers.of(Map.of()),
            new AllocationSettings(Optional.empty(), "a", Map.of()),
            Duration.ofSeconds(second).toNanos(),
            Instant.ofEpochSecond(second));
    ServiceReconciler.Allocated addresses = reconciler.allocateAddresses(pass);
    reconciler.chooseOwners(pass, addresses, reconciler.routeOverBgp(pass, addresses), Set.of());
    return planner
        .plan()
        .assignment(IpAddress.parse(VIP))
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .orElse("nobody");
  }

  private static Node node(String name) {
    return new Node(name, Map.of(), false, false, Set.of());
  }

  private static SpeakerReport speaker(String node) {
    Link link =
        new Link("eth0", 2, new MacAddress(2), true, true, List.of(Cidr.parse("192.168.1.9/24")));
    return new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false);
  }
}
