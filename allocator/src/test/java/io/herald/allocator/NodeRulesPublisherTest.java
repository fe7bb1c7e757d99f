package io.herald.allocator;

import static org.awaitility.Awaitility.await;

import akka.Done;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.replication.ValuePublisher;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import io.herald.placement.spread.SpreadInput;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
@Tag("slow")
class NodeRulesPublisherTest {

  private final TestSpeaker speaker = TestSpeaker.start("n1", null);

  @AfterEach
  void stop() {
    speaker.stop();
  }

  @Test
  void earlierTableArrivesLate_itsDeletedServiceIsRemoved() {
    List<List<SpreadAddress>> seen = new CopyOnWriteArrayList<>();
    speaker.kit.spawn(TableReplica.SPREAD.follow(table -> seen.add(table.entries())));
    var planned = new AtomicBoolean();
    var noServices =
        new ClusterSnapshot(
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            Optional.empty(),
            List.of(),
            PendingConfiguration.NONE);
    speaker
        .kit
        .spawn(
            NodeRulesPublisher.create(
                () -> 2, TestSpeaker.SETTINGS, conditions -> planned.set(true)))
        .tell(
            new NodeRulesCore.Update(
                new SpreadInput(noServices, Map.of(), Set.of(), Plan.EMPTY, List.of()), true));
    await().untilTrue(planned);

    var stale =
        new SpreadAddress(
            IpAddress.parse("192.0.2.10"),
            true,
            false,
            80,
            new Ports(List.of(), false),
            true,
            List.of(),
            Collections.nCopies(SpreadAddress.BUCKETS, List.of()));
    var earlierTerm = speaker.kit.spawn(TableReplica.SPREAD.publisher(() -> 1, shared -> {}));
    earlierTerm.tell(new ValuePublisher.Publish<>(new Table<>(Done.getInstance(), List.of(stale))));
    await().until(() -> seen.contains(List.of(stale)));
    speaker.kit.stop(earlierTerm);

    await().during(Duration.ofSeconds(1)).until(() -> seen.get(seen.size() - 1).isEmpty());
  }
}
