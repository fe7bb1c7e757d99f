package io.herald.actors.replication;

import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.replication.MultipartValue.Piece;
import io.herald.actors.replication.ValuePublisher.Revision;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class ValuePublisherTest {
  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;

  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));

  /** Makes a revision with one part of every value. */
  private static final class OnePart implements ValuePublisher.Editor<Integer, Void> {
    @Override
    public Behavior<?> watch(Consumer<Void> observer) {
      return Behaviors.ignore();
    }

    @Override
    public Optional<Revision> observe(Void seen) {
      return Optional.empty();
    }

    @Override
    public Optional<Revision> publish(Integer sequence) {
      byte[] bytes = {1};
      return Optional.of(
          new Revision(
              new PlanVersion(1, sequence),
              List.of(new Piece("0", bytes)),
              Optional.of(new Piece(MultipartValue.HEAD, bytes))));
    }
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void partsAreNeverConfirmed_aSeriesOfRevisions_doesNotPostponeTheHead() {
    var value =
        new MultipartValue<>(
            new ReplicatedTable("test-"), ReplicatedCodecs.SPEAKER, ReplicatedCodecs.SPEAKER, true);
    // No write to a deleted key succeeds.
    DistributedData.get(kit.system())
        .replicator()
        .tell(
            new Replicator.Delete<>(
                value.table().key("0"), Replicator.writeLocal(), kit.system().ignoreRef()));
    var publisher =
        kit.spawn(ValuePublisher.<Integer>create(value, system -> new OnePart(), size -> {}));
    var sequence = new AtomicInteger();

    await()
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              publisher.tell(new ValuePublisher.Publish<>(sequence.incrementAndGet()));
              return ReplicatedTable.read(kit.system(), value.headKey(), Replicator.readLocal())
                  .toCompletableFuture()
                  .get()
                  .isPresent();
            });
  }
}
