package io.herald.allocator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.allocator.TestSpeaker;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.PlanVersion;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.Table;
import io.herald.model.testing.FrameSize;
import io.herald.model.testing.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses real clusters on the loopback interface, with the maximum message size of speakers. */
@Tag("actors")
@Tag("slow")
class RoutingPublisherTest {
  private static final Set<String> NODES =
      Set.of("worker-1.example.net", "worker-2.example.net", "worker-3.example.net");

  private static Routing routing(int addresses, String password) {
    Random random = new Random(1);
    List<RoutedAddress> routed = new ArrayList<>();
    IpAddress address = IpAddress.parse("10.0.0.0");
    Offer offer =
        new Offer(
            32,
            4_000_000_000L,
            Set.of(BgpCommunity.tryParse("large:4000000000:1:2").orElseThrow()),
            Set.of("tor"),
            new TreeSet<>(NODES),
            0);
    for (int i = 0; i < addresses; i++, address = address.next()) {
      String name = Long.toString(random.nextLong() >>> 1, 36);
      routed.add(new RoutedAddress(address, new ServiceKey("default", name), List.of(offer)));
    }
    return new Routing(neighbors(password), routed);
  }

  private static Neighbors neighbors(String password) {
    BgpPeer peer = Peers.peer("tor", "fd00::1").withPassword(password);
    BfdProfile profile =
        new BfdProfile(
            "fast",
            Optional.of(100),
            Optional.of(100),
            Optional.of(3),
            Optional.empty(),
            false,
            true,
            Optional.empty());
    return new Neighbors(
        List.of(new Neighbors.PeerOfNodes(peer, new TreeSet<>(NODES))), List.of(profile), "");
  }

  private static AtomicReference<Routing> follow(TestSpeaker speaker) {
    AtomicReference<Routing> seen = new AtomicReference<>(Routing.NONE);
    speaker.kit.spawn(TableReplica.ROUTING.follow(table -> seen.set(Routing.from(table))));
    return seen;
  }

  private static void awaitSame(AtomicReference<Routing> seen, Routing wanted) {
    await().until(() -> seen.get().addresses().size(), s -> s == size(wanted));
    assertThat(Set.copyOf(seen.get().addresses())).isEqualTo(Set.copyOf(wanted.addresses()));
    await().until(() -> seen.get().neighbors(), wanted.neighbors()::equals);
  }

  private static int size(Routing routing) {
    return routing.addresses().size();
  }

  @Test
  void publish_reachesMembersAndLateJoiners_andReplacesTheEarlierTermsRouting() {
    TestSpeaker one = TestSpeaker.start("n1", null, FrameSize.CONFIG);
    TestSpeaker two = TestSpeaker.start("n2", one, FrameSize.CONFIG);
    TestSpeaker three = null;
    try {
      AtomicReference<Routing> seen = follow(two);
      ActorRef<ValuePublisher.Command<Table<Neighbors, RoutedAddress>>> publisher =
          one.kit.spawn(TableReplica.ROUTING.publisher(() -> 7, earlier -> {}));
      publisher.tell(new ValuePublisher.Publish<>(routing(50_000, "secret").toTable()));
      awaitSame(seen, routing(50_000, "secret"));
      publisher.tell(new ValuePublisher.Publish<>(routing(50_001, "other").toTable()));
      awaitSame(seen, routing(50_001, "other"));

      three = TestSpeaker.start("n3", one, FrameSize.CONFIG);
      awaitSame(follow(three), routing(50_001, "other"));

      // The Lease was deleted: terms start over.
      one.kit.stop(publisher);
      three
          .kit
          .spawn(TableReplica.ROUTING.publisher(() -> 1, earlier -> {}))
          .tell(new ValuePublisher.Publish<>(routing(3, "x").toTable()));
      awaitSame(seen, routing(3, "x"));
    } finally {
      Stream.of(one, two, three).filter(speaker -> speaker != null).forEach(TestSpeaker::stop);
    }
  }

  @Test
  void publish_partLargerThanAMessage_itsRouteReachesTheOthers_andIsWrittenOnce() {
    Routing many = routing(20_000, "secret");
    RoutedAddress first = many.addresses().get(0);
    List<RoutedAddress> sharing =
        many.addresses().stream()
            .map(address -> new RoutedAddress(first.address(), address.service(), address.offers()))
            .toList();
    TestSpeaker one = TestSpeaker.start("n1", null, FrameSize.CONFIG);
    TestSpeaker two = TestSpeaker.start("n2", one, FrameSize.CONFIG);
    try {
      AtomicReference<Routing> seen = follow(two);
      AtomicReference<PlanVersion> version = new AtomicReference<>(PlanVersion.NONE);
      one.kit.spawn(
          TableReplica.ROUTING
              .pieces()
              .follow(head -> version.set(head.version()), (number, part) -> {}));

      one.kit
          .spawn(TableReplica.ROUTING.publisher(() -> 7, earlier -> {}))
          .tell(new ValuePublisher.Publish<>(new Routing(many.neighbors(), sharing).toTable()));

      awaitSame(seen, new Routing(many.neighbors(), List.of(first)));
      await().during(Duration.ofSeconds(1)).until(version::get, new PlanVersion(7, 1)::equals);
    } finally {
      Stream.of(one, two).forEach(TestSpeaker::stop);
    }
  }
}
