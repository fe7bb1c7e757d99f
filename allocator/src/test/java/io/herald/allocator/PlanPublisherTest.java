package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.FrameSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses real clusters on the loopback interface, with the maximum message size of speakers. */
@Tag("actors")
@Tag("scale")
class PlanPublisherTest {
  private static final Config FRAME = FrameSize.CONFIG;

  private static final List<Candidate> CANDIDATES =
      Stream.of("worker-1.example.net", "worker-2.example.net", "worker-3.example.net")
          .map(node -> new Candidate(node, LinkSelection.of(List.of("enp1s0f0"))))
          .toList();

  /**
   * Returns a plan of Services whose names have nothing in common, the worst case for compression.
   */
  private static Plan plan(long sequence, int addresses) {
    Random random = new Random(1);
    List<Assignment> assignments = new ArrayList<>();
    IpAddress address = IpAddress.parse("10.0.0.0");
    for (int i = 0; i < addresses; i++, address = address.next()) {
      String name = Long.toString(random.nextLong() >>> 1, 36);
      assignments.add(
          new Assignment(
              address, new TreeSet<>(List.of(new ServiceKey("default", name))), CANDIDATES, 1));
    }
    return Plan.of(new PlanVersion(1, sequence), assignments, List.of());
  }

  private static ActorRef<ValuePublisher.Command<Plan>> publisher(TestSpeaker speaker) {
    TestProbe<Plan> found = speaker.kit.createTestProbe();
    ActorRef<ValuePublisher.Command<Plan>> publisher =
        speaker.kit.spawn(PlanReplica.publisher(found.ref()::tell, share -> {}));
    assertThat(found.receiveMessage()).isEqualTo(Plan.EMPTY);
    return publisher;
  }

  @Test
  void publish_hundredThousandAddresses_reachesMembersLateJoinersAndTheNextAllocator() {
    TestSpeaker one = TestSpeaker.start("n1", null, FRAME);
    TestSpeaker two = TestSpeaker.start("n2", one, FRAME);
    TestSpeaker three = null;
    try {
      AtomicReference<Plan> seen = new AtomicReference<>(Plan.EMPTY);
      two.kit.spawn(PlanReplica.follow(seen::set));
      ActorRef<ValuePublisher.Command<Plan>> publisher = publisher(one);
      Plan large = plan(1, 100_000);
      publisher.tell(new ValuePublisher.Publish<>(large));
      await().until(() -> seen.get().version(), large.version()::equals);
      assertThat(seen.get()).isEqualTo(large);

      Plan more = plan(2, 100_001);
      publisher.tell(new ValuePublisher.Publish<>(more));
      await().until(() -> seen.get().version(), more.version()::equals);
      assertThat(seen.get()).isEqualTo(more);

      three = TestSpeaker.start("n3", one, FRAME);
      AtomicReference<Plan> found = new AtomicReference<>(Plan.EMPTY);
      three.kit.spawn(PlanReplica.publisher(found::set, share -> {}));
      // The first plan is the incomplete local copy if reading from the other members times out.
      await().until(() -> found.get().equals(more));
    } finally {
      Stream.of(one, two, three).filter(speaker -> speaker != null).forEach(TestSpeaker::stop);
    }
  }
}
