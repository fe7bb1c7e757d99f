package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.serialization.ReplicatedBytes;
import io.herald.model.plan.PartedPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanAssembly;
import io.herald.model.plan.PlanVersion;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Stores the {@link Plan} in Akka Distributed Data, with a copy on every speaker. The plan is
 * divided into parts, and a head that lists their versions is written last. A speaker uses a new
 * plan once it has the head and all those parts.
 */
public final class PlanParts {

  public static final String PREFIX = "plan-";

  public static final PartedTable<PartedPlan.Head, PartedPlan.Part> TABLE =
      new PartedTable<>(
          new ReplicatedTable(PREFIX), ReplicatedBytes.PLAN_HEAD, ReplicatedBytes.PLAN_PART);

  /**
   * The receptionist key of the actors, one on each speaker, that are notified when a new plan or
   * other replicated data has been written. Each then makes its replicator pass the data to
   * subscribers at once.
   */
  public static final ServiceKey<PlanPublished> FOLLOWERS =
      ServiceKey.create(PlanPublished.class, "plan-followers");

  private PlanParts() {}

  /**
   * Replicates a whole plan, including the parts that have not changed, and does not wait for
   * confirmation.
   */
  public static void writeAll(
      ActorSystem<?> system, Plan plan, Replicator.WriteConsistency consistency) {
    DistributedData data = DistributedData.get(system);
    Consumer<PartedTable.Piece> write =
        piece ->
            data.replicator()
                .tell(
                    piece.update(
                        data.selfUniqueAddress(), plan.version(), consistency, system.ignoreRef()));
    PartedPlan parted = PartedPlan.of(plan, Optional.empty());
    parted
        .changed()
        .forEach(number -> write.accept(TABLE.part(number, parted.parts().get(number))));
    write.accept(TABLE.head(parted.head()));
  }

  /** Returns an actor that passes the current plan and every newer one to the listener. */
  public static Behavior<?> follow(Consumer<Plan> listener) {
    PlanAssembly assembly = new PlanAssembly();
    AtomicReference<PlanVersion> lastVersion = new AtomicReference<>(PlanVersion.NONE);
    Runnable tell =
        () ->
            assembly
                .planAfter(lastVersion.get())
                .ifPresent(
                    plan -> {
                      lastVersion.set(plan.version());
                      listener.accept(plan);
                    });
    return TABLE.follow(assembly::add, assembly::add, tell);
  }
}
