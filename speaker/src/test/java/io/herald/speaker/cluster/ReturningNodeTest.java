package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.ThrottleMode;
import akka.remote.testkit.Unthrottled;
import io.herald.speaker.Members;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.jdk.javaapi.FutureConverters;

/**
 * A node is partitioned, and is removed because it blocks another node from joining. The others
 * have pruned its data by the time it returns. It still remembers every member, because replicated
 * data outlives its actor system.
 */
@Tag("actors")
@Tag("slow")
class ReturningNodeTest {

  /** In this time each member has gossiped with the others several times. */
  private static final Duration SETTLED = Duration.ofSeconds(5);

  @TempDir private Path folder;

  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();

  @AfterEach
  void close() {
    speakers.forEach(SpeakerThread::close);
  }

  @Test
  void removedWhilePartitioned_thenReturns_allSpeakersStayReady() {
    for (int number = 1; number <= 3; number++) {
      // The speakers start one after another, because two initial clusters would take long to
      // merge.
      start(number);
      awaitMembers(number, 0, number - 1);
    }
    awaitReady();
    throttle(Blackhole.getInstance());
    awaitMembers(2, 0, 1);
    // The new speaker does not discover the partitioned node, whose HTTP port still responds.
    speakers.add(new SpeakerThread(network.settings(settings(4), 4, 1, 2, 4)));
    awaitMembers(3, 0, 1, 3);
    // Meanwhile the three speakers prune the data that the removed member wrote.
    await().during(SETTLED).until(() -> !Members.all(system(0)).contains("127.0.0.3"));
    // Heartbeats still get through, so the node may already have detected its removal and be
    // waiting to rejoin.
    var seen = speakers.get(2).system().map(Members::all).orElse(Set.of());
    if (!seen.isEmpty()) {
      assertThat(seen).as("it removes nobody").contains("127.0.0.1", "127.0.0.2");
    }

    throttle(Unthrottled.getInstance());
    awaitMembers(4, 0, 1, 2, 3);
    awaitReady();
    await()
        .during(SETTLED)
        .untilAsserted(
            () ->
                assertThat(speakers)
                    .allSatisfy(
                        thread ->
                            assertThat(thread.process().context().state().notReady()).isEmpty()));
  }

  private void start(int number) {
    speakers.add(new SpeakerThread(network.settings(settings(number), number, 1, 2, 3, 4)));
  }

  private String settings(int number) {
    return """
        herald.cluster.state-folder = "%s"
        akka.cluster.distributed-data {
          pruning-interval = 500ms
          max-pruning-dissemination = 1s
        }
        """
        .formatted(folder.resolve("node-" + number));
  }

  private void awaitMembers(int size, int... indexes) {
    for (int index : indexes) {
      await().until(() -> speakers.get(index).up().size() == size);
    }
  }

  /**
   * Waits until every speaker is ready, which requires, among other things, that the others know of
   * it.
   */
  private void awaitReady() {
    await()
        .until(
            () ->
                speakers.stream()
                    .allMatch(thread -> thread.process().context().state().notReady().isEmpty()));
  }

  private ActorSystem<?> system(int index) {
    return speakers.get(index).system().orElseThrow();
  }

  private void throttle(ThrottleMode mode) {
    for (int other : new int[] {0, 1}) {
      throttle(system(other), system(2).address(), mode);
      throttle(system(2), system(other).address(), mode);
    }
    // Otherwise the new speaker may join through the partitioned node.
    Address own = system(2).address();
    throttle(
        system(2),
        new Address(own.protocol(), own.system(), Loopback.host(4), own.getPort().orElseThrow()),
        mode);
  }

  private static void throttle(ActorSystem<?> system, Address peer, ThrottleMode mode) {
    var both = Direction.Both$.MODULE$;
    var transport =
        ((RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider())
            .transport();
    FutureConverters.asJava(transport.managementCommand(new SetThrottle(peer, both, mode)))
        .toCompletableFuture()
        .join();
  }
}
