package io.herald.allocator;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.nodes.NodeFeed;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the second of two speakers replaces the allocator of the first. */
@Tag("actors")
@Tag("slow")
class AllocatorReplacementTest {

  private static final IpAddress FIRST = IpAddress.parse("192.0.2.10");

  /** The electors tell the speakers apart by their IP addresses. */
  private static final Config OWN_HOST =
      ConfigFactory.parseString("akka.remote.artery.canonical.hostname = 127.0.0.2");

  private final FakeApiServer server = new FakeApiServer(0, "192.0.2.10-192.0.2.19", "n1", "n2");
  private final CountDownLatch blockage = new CountDownLatch(1);
  private final AtomicLong now = new AtomicLong();
  private final AllocatorHealth health = new AllocatorHealth(now::get);
  private TestSpeaker first;
  private TestSpeaker second;

  @BeforeEach
  void start() {
    first = TestSpeaker.start("n1", null, OWN_HOST);
    first.elect(ports("n1", health));
    second = TestSpeaker.start("n2", first);
    first.report("n1");
    second.report("n2");
    server.apply(service("web"));
    await().until(() -> second.plan().assignments().containsKey(FIRST));
    second.elect(ports("n2", new AllocatorHealth()));
  }

  private AllocatorPorts ports(String node, AllocatorHealth own) {
    return new AllocatorPorts(
        () -> server.connect(node), status -> {}, own, TestSpeaker.PROXIES, Set::of);
  }

  @AfterEach
  void stop() {
    blockage.countDown();
    second.stop();
    first.stop();
  }

  /** Closing the connection blocks too, as it would on a lock that the allocator holds. */
  @Test
  void allocatorBlocksForEver_anotherSpeakerAllocates() {
    FakeApiServer.Connection stuck = server.opened.get(0);
    assertThat(replicatesTables(first)).isTrue();
    stuck.blockage = blockage;
    server.touch("web");
    await().until(() -> stuck.hasBlocked);
    server.apply(service("mail"));

    now.addAndGet(AllocatorHealth.HEARTBEAT_TIMEOUT.plusSeconds(1).toNanos());

    await().until(() -> second.plan().assignments().size() == 2);
    assertThat(server.holder()).extracting(holder -> holder.node).isEqualTo("n2");
    assertThat(server.ingress("web")).containsExactly(FIRST);
    assertThat(replicatesTables(first)).as("its tables would replace the new ones").isFalse();
    assertThat(health.problem()).contains("stuck");

    blockage.countDown();

    await().until(() -> health.problem().isEmpty());
    assertThat(server.opened).as("the first speaker does not contend again").hasSize(2);
  }

  private static boolean replicatesTables(TestSpeaker speaker) {
    return Adapter.toClassic(speaker.kit.system())
        .actorSelection("/user/*/allocator-*/term-*/routing/publisher")
        .resolveOne(Duration.ofSeconds(1))
        .handle((found, failure) -> found != null)
        .toCompletableFuture()
        .join();
  }

  @Test
  void holdersSpeakerHangs_anotherPlansWithoutTheLease_untilItIsBack() {
    FakeApiServer.Connection paused = server.opened.get(0);
    paused.blockage = blockage;
    server.touch("web");
    await().until(() -> paused.hasBlocked);

    heartbeatsOfFirst(NodeStatus.SPEAKER_DOWN, HeartbeatStatus.NO_PROCESS);
    server.delete("web");
    server.apply(service("mail"));

    await().until(() -> second.plan().assignments().isEmpty());

    heartbeatsOfFirst(NodeStatus.UP, HeartbeatStatus.HEARD);

    await().until(() -> server.opened.get(1).isClosed());
    assertThat(server.ingress("mail")).as("only the Lease's holder allocates").isEmpty();
    blockage.countDown();
    await().until(() -> second.plan().assignments().size() == 1);
    assertThat(server.holder()).isSameAs(paused);
    await().until(() -> server.opened.stream().allMatch(any -> any == paused || any.isClosed()));
  }

  private void heartbeatsOfFirst(NodeStatus status, HeartbeatStatus heartbeat) {
    String host = first.cluster().selfMember().address().getHost().orElseThrow();
    var entry = new NodeView.Entry(status, 0, heartbeat, false, false, host);
    NodeFeed.of(second.kit.system())
        .publish(new NodeView(Map.of("n1", entry), Set.of("n1"), Map.of()));
  }
}
