package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.event.EventStream;
import akka.remote.DeadlineFailureDetector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.speaker.Members;
import io.herald.speaker.testing.Loopback;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests real actor systems that die without notice; the survivors keep running. */
@Tag("actors")
@Tag("slow")
class DowningTest {

  private final Loopback network = new Loopback();
  private final Map<Integer, ActorSystem<?>> nodes = new TreeMap<>();

  @AfterEach
  void terminate() {
    nodes.values().forEach(ActorSystem::terminate);
    nodes.values().forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
  }

  @ParameterizedTest(name = "{0} nodes, {1} dies")
  @CsvSource({"2,2", "3,1", "3,3"})
  void nodeDies_staysAMember_untilAnotherOneJoins(int size, int victim) {
    start(size);

    kill(victim);

    var survivors = new TreeSet<String>();
    nodes.keySet().forEach(number -> survivors.add(Loopback.host(number)));
    for (var node : nodes.values()) {
      await().until(() -> Members.up(node).equals(survivors));
      assertThat(Members.all(node)).hasSize(size);
    }
    join(4);
    survivors.add(Loopback.host(4));
    for (var node : nodes.values()) {
      await().until(() -> Members.all(node).equals(survivors));
      await().until(() -> Members.up(node).equals(survivors));
    }
  }

  @Test
  void majorityDies_theLastOneStaysUp() {
    start(3);

    kill(1);
    kill(2);

    var last = nodes.get(3);
    await().until(() -> Members.up(last).equals(Set.of(Loopback.host(3))));
    assertThat(last.getWhenTerminated().toCompletableFuture()).isNotDone();
  }

  /**
   * A live node that stayed marked unreachable would get no address for as long as the dead node
   * stays a member.
   */
  @Test
  void nodeReportsAnotherUnreachable_andDies_theReportedNodeIsReachableAgain() {
    // This is longer than gossip takes to show that the reported node is alive.
    var patient = ConfigFactory.parseString("herald.cluster.remove-after = 5s");
    var detector = "akka.cluster.failure-detector.implementation-class";
    join(1, patient);
    join(2, patient);
    join(
        3,
        ConfigFactory.parseMap(Map.of(detector, HalfDeaf.class.getName())).withFallback(patient));
    await().until(() -> nodes.values().stream().allMatch(n -> upCount(n) == 3));
    HalfDeaf.NEXT.set(true);
    await().until(() -> upCount(nodes.get(1)) + upCount(nodes.get(2)) < 6);

    kill(3);

    var survivors = Set.of(Loopback.host(1), Loopback.host(2));
    for (var node : nodes.values()) {
      await().until(() -> Members.up(node).equals(survivors));
    }
  }

  private static int upCount(ActorSystem<?> node) {
    return Members.up(node).size();
  }

  /**
   * Akka creates one detector for each watched member. Once triggered, the next detector to be
   * queried reports its member as unavailable.
   */
  public static final class HalfDeaf extends DeadlineFailureDetector {
    static final AtomicBoolean NEXT = new AtomicBoolean();

    private volatile boolean deaf;

    public HalfDeaf(Config config, EventStream events) {
      super(config, events);
    }

    @Override
    public boolean isAvailable() {
      if (NEXT.getAndSet(false)) {
        deaf = true;
      }
      return !deaf && super.isAvailable();
    }
  }

  private void start(int size) {
    for (int number = 1; number <= size; number++) {
      join(number);
    }
    for (var node : nodes.values()) {
      await().until(() -> Members.up(node).size() == size);
    }
  }

  private void join(int number) {
    join(number, ConfigFactory.empty());
  }

  private void join(int number, Config more) {
    var config = more.withFallback(network.settings(number, 1, 2, 3).akkaConfig());
    var node = ActorSystem.create(Behaviors.empty(), AkkaConfig.SYSTEM, config);
    nodes.put(number, node);
    Cluster.get(node).join(nodes.values().iterator().next().address());
  }

  private void kill(int number) {
    var node = nodes.remove(number);
    node.terminate();
    node.getWhenTerminated().toCompletableFuture().join();
  }
}
