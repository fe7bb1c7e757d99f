package io.herald.allocator.observation;

import static io.herald.model.testing.Pools.pool;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.allocator.allocation.Occupant;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuarantineTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");
  private static final Occupant OTHER_HOST = new Occupant(new MacAddress(9), Optional.empty());

  private long now;
  private final Quarantine quarantine = new Quarantine(() -> now, Duration.ofMinutes(10));

  private static final Conflict SEEN =
      new Conflict(ADDRESS, "n1", "eth0", new MacAddress(9), false);

  private void pass(Duration time) {
    now += time.toNanos();
  }

  @Test
  void address_staysQuarantinedForThePeriodAndNoLonger() {
    quarantine.add(SEEN);
    pass(Duration.ofMinutes(10).minusMillis(1));
    assertThat(quarantine.addresses()).containsExactly(Map.entry(ADDRESS, OTHER_HOST));

    pass(Duration.ofMillis(1));
    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void otherHostSeenAgain_periodRestarts() {
    quarantine.add(SEEN);
    pass(Duration.ofMinutes(9));
    quarantine.add(SEEN);
    pass(Duration.ofMinutes(9));

    assertThat(quarantine.addresses()).containsExactly(Map.entry(ADDRESS, OTHER_HOST));
  }

  // ---- nodes' own addresses

  @Test
  void nodesOwnAddress_inAPoolOfSeveralNodes_isExcludedWithTheNodesName() {
    quarantine.update(
        cluster(node("n1"), node("n2")), List.of(speaker("n2", "192.0.2.10", "192.0.2.10")));

    assertThat(quarantine.addresses())
        .containsExactly(Map.entry(ADDRESS, new Occupant(new MacAddress(2), Optional.of("n2"))));
  }

  @Test
  void secondaryAddressOfANode_isExcludedOnlyWhileTheNodeHasIt() {
    ClusterSnapshot cluster = cluster(node("n1"), node("n2"));
    quarantine.update(cluster, List.of(speaker("n2", "192.0.2.2", "192.0.2.10")));
    assertThat(quarantine.addresses())
        .containsExactly(
            Map.entry(
                ADDRESS, new Occupant(Optional.of(new MacAddress(2)), Optional.of("n2"), true)));

    pass(Duration.ofSeconds(2));
    quarantine.update(cluster, List.of(speaker("n2", "192.0.2.2", "192.0.2.2")));
    assertThat(quarantine.addresses()).isEmpty();
  }

  /** A kubelet that starts at that moment takes the first address that it finds. */
  @Test
  void secondaryAddressOfANode_listedInTheNodeObject_stillCountsAsSecondary() {
    Node misled = new Node("n2", Map.of(), false, false, Set.of(ADDRESS));
    quarantine.update(
        cluster(node("n1"), misled), List.of(speaker("n2", "192.0.2.2", "192.0.2.10")));

    assertThat(quarantine.addresses().get(ADDRESS).secondaryAddress()).isTrue();
  }

  @Test
  void addressesOfANode_whoseSpeakerRestarts_stayExcludedForALimitedTime() {
    ClusterSnapshot cluster = cluster(node("n1"), node("n2"));
    quarantine.update(cluster, List.of(speaker("n2", "192.0.2.2", "192.0.2.10")));

    pass(Duration.ofMinutes(9));
    quarantine.update(cluster, List.of());
    assertThat(quarantine.addresses()).containsOnlyKeys(ADDRESS);

    pass(Duration.ofMinutes(1));
    quarantine.update(cluster, List.of());
    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void addressesOfANode_thatIsRemoved_areFreeAtOnce() {
    quarantine.update(
        cluster(node("n1"), node("n2"), node("n3")),
        List.of(speaker("n3", "192.0.2.2", "192.0.2.10")));
    pass(Duration.ofSeconds(5));
    quarantine.update(cluster(node("n1"), node("n2")), List.of());

    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void nodesOwnAddress_nodeWithoutASpeaker_isExcludedBasedOnTheNodeObject() {
    Node down = new Node("n2", Map.of(), false, false, Set.of(ADDRESS));
    quarantine.update(cluster(node("n1"), down), List.of());

    assertThat(quarantine.addresses())
        .containsExactly(Map.entry(ADDRESS, new Occupant(Optional.empty(), Optional.of("n2"))));
  }

  @Test
  void nodesOwnAddress_outsideThePools_isIgnored() {
    quarantine.update(
        cluster(node("n1"), node("n2")), List.of(speaker("n2", "192.0.2.9", "192.0.2.9")));

    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void nodesOwnAddress_ofTheOnlyNode_mayBeAssigned() {
    quarantine.update(cluster(node("n1")), List.of(speaker("n1", "192.0.2.10", "192.0.2.10")));

    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void nodesOwnAddress_ofTheOnlyMachineUnderTwoNames_mayBeAssigned() {
    quarantine.update(
        cluster(
            new Node("old", Map.of(), false, false, Set.of(ADDRESS)),
            new Node("new", Map.of(), false, false, Set.of(ADDRESS))),
        List.of(speaker("new", "192.0.2.10", "192.0.2.10")));

    assertThat(quarantine.addresses()).isEmpty();
  }

  private static SpeakerReport speaker(String node, String host, String address) {
    Link link =
        new Link(
            "eth0",
            2,
            new MacAddress(2),
            true,
            true,
            List.of(Cidr.parse("fe80::1/64"), Cidr.parse(address + "/24")));
    return new SpeakerReport(node, new MemberId(host + ":7946#1"), List.of(link), false);
  }

  private static Node node(String name) {
    return new Node(name, Map.of(), false, false, Set.of());
  }

  /** Returns a cluster with a pool from 192.0.2.10 to 192.0.2.19. */
  private static ClusterSnapshot cluster(Node... nodes) {
    return new ClusterSnapshot(
        Map.of(),
        Map.of(),
        Stream.of(nodes).collect(Collectors.toMap(Node::name, node -> node)),
        Map.of(),
        Optional.of(
            new Configuration(
                List.of(pool("p", "192.0.2.10-192.0.2.19")), List.of(), BgpConfiguration.NONE)),
        List.of(),
        PendingConfiguration.NONE);
  }
}
