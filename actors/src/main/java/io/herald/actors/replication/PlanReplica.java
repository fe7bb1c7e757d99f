package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Stores the {@link Plan} in Akka Distributed Data, with a copy on every speaker. The plan is
 * divided into parts, and a head that lists their versions is written last. A speaker uses a new
 * plan once it has the head and all those parts.
 */
public final class PlanReplica {

  public static final String PREFIX = "plan-";

  public static final MultipartValue<MultipartPlan.Head, MultipartPlan.Part> TABLE =
      new MultipartValue<>(
          new ReplicatedTable(PREFIX), ReplicatedCodecs.PLAN_HEAD, ReplicatedCodecs.PLAN_PART);

  /**
   * The receptionist key of the actors, one on each speaker, that are notified when a new plan or
   * other replicated data has been written. Each then makes its replicator pass the data to
   * subscribers at once.
   */
  public static final ServiceKey<PlanPublished> FOLLOWERS =
      ServiceKey.create(PlanPublished.class, "plan-followers");

  private PlanReplica() {}

  /**
   * Replicates a whole plan, including the parts that have not changed, and does not wait for
   * confirmation.
   */
  public static void writeAll(
      ActorSystem<?> system, Plan plan, Replicator.WriteConsistency consistency) {
    DistributedData data = DistributedData.get(system);
    Consumer<MultipartValue.Piece> write =
        piece ->
            data.replicator()
                .tell(
                    piece.update(
                        data.selfUniqueAddress(), plan.version(), consistency, system.ignoreRef()));
    MultipartPlan multipart = MultipartPlan.of(plan, Optional.empty());
    multipart
        .changed()
        .forEach(number -> write.accept(TABLE.part(number, multipart.parts().get(number))));
    write.accept(TABLE.head(multipart.head()));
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
