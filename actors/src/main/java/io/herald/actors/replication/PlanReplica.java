package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.replication.ValuePublisher.Revision;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores the {@link Plan} in Akka Distributed Data, with a copy on every speaker. The plan is
 * divided into parts, and a head that lists their versions is written last. A speaker uses a new
 * plan once it has the head and all those parts.
 */
public final class PlanReplica {

  public static final String PREFIX = "plan-";

  public static final MultipartValue<MultipartPlan.Head, MultipartPlan.Part> TABLE =
      new MultipartValue<>(
          new ReplicatedTable(PREFIX),
          ReplicatedCodecs.PLAN_HEAD,
          ReplicatedCodecs.PLAN_PART,
          true);

  /**
   * The receptionist key of the actors, one on each speaker, that are notified when a new plan or
   * other replicated data has been written. Each then makes its replicator pass the data to
   * subscribers at once.
   */
  public static final ServiceKey<PlanPublished> FOLLOWERS =
      ServiceKey.create(PlanPublished.class, "plan-followers");

  /** The number of parts that are read at a time, so that no read times out behind the others. */
  private static final int BATCH_SIZE = 16;

  private PlanReplica() {}

  /**
   * Returns the actor that replicates the plans of one allocator.
   *
   * @param onNewerPlan first receives the plan that the previous allocator left, or {@link
   *     Plan#EMPTY} if there is none. After that it receives each plan of another allocator that is
   *     newer than the last one published here
   * @param onSize receives the size of the plan's largest message, as a fraction of the maximum
   *     message size
   */
  public static Behavior<ValuePublisher.Command<Plan>> publisher(
      Consumer<Plan> onNewerPlan, DoubleConsumer onSize) {
    return ValuePublisher.create(TABLE, system -> new PlanEditor(onNewerPlan), onSize);
  }

  /**
   * Replicates a whole plan, including the parts that have not changed, and does not wait for
   * confirmation.
   */
  public static void writeAll(
      ActorSystem<?> system, Plan plan, Replicator.WriteConsistency consistency) {
    Revision all = PlanEditor.revision(MultipartPlan.of(plan, Optional.empty()));
    Stream.concat(all.parts().stream(), all.head().stream())
        .forEach(
            piece ->
                TABLE
                    .table()
                    .write(
                        system,
                        piece.name(),
                        plan.version(),
                        piece.bytes(),
                        consistency,
                        system.ignoreRef()));
  }

  /** Returns an actor that passes the current plan and every newer one to the listener. */
  public static Behavior<Object> follow(Consumer<Plan> listener) {
    return follow(() -> PlanVersion.NONE, listener);
  }

  /**
   * Returns an actor that passes each plan that is newer than the supplied version to the listener.
   * It decodes the parts only for such a plan, so that an allocator does not decode its own.
   */
  static Behavior<Object> follow(Supplier<PlanVersion> known, Consumer<Plan> listener) {
    PlanAssembly assembly = new PlanAssembly();
    Map<String, byte[]> encoded = new HashMap<>();
    ReplicatedTable.Listener decoder =
        TABLE.decoder(
            head -> {
              // A part inside the head replaces the first part that has arrived on its own.
              head.singlePart().ifPresent(part -> encoded.remove("0"));
              assembly.add(head);
            },
            assembly::add);
    ReplicatedTable.Listener registers =
        (name, bytes) -> {
          if (name.equals(MultipartValue.HEAD)) {
            decoder.accept(name, bytes);
          } else {
            encoded.put(name, bytes);
          }
        };
    UnaryOperator<Optional<Plan>> join =
        last -> {
          if (!assembly.hasHeadAfter(known.get())) {
            return Optional.empty();
          }
          encoded.forEach((name, bytes) -> TABLE.table().pass(name, bytes, decoder));
          encoded.clear();
          return assembly.planAfter(last.orElse(Plan.EMPTY).version());
        };
    return new ValueFollower<>(TABLE.table(), registers, join).follow(listener);
  }

  /**
   * Reads the plan's head and then the parts that this speaker lacks into the local replica.
   *
   * @return the newest plan, or {@link Plan#EMPTY} if there is none. The stage fails if too few
   *     members respond, or if some parts of the plan are missing. Only a local read returns an
   *     incomplete plan instead of failing
   */
  public static CompletionStage<Plan> read(
      ActorSystem<?> system, Replicator.ReadConsistency consistency) {
    PlanAssembly assembly = new PlanAssembly();
    ReplicatedTable.Listener decoder = TABLE.decoder(assembly::add, assembly::add);
    Replicator.ReadConsistency local = Replicator.readLocal();
    return TABLE
        .table()
        .read(system, Stream.of(MultipartValue.HEAD), consistency, decoder)
        .thenCompose(unused -> readParts(system, assembly.missing(), local, decoder))
        .thenCompose(unused -> readParts(system, assembly.missing(), consistency, decoder))
        .thenApply(
            unused -> {
              Optional<Plan> complete = assembly.planAfter(PlanVersion.NONE);
              Optional<Plan> partial = assembly.partialAfter(PlanVersion.NONE);
              if (complete.isEmpty() && partial.isPresent() && !consistency.equals(local)) {
                throw new IllegalStateException("parts are missing: " + assembly.missing());
              }
              return complete.or(() -> partial).orElse(Plan.EMPTY);
            });
  }

  private static CompletionStage<Void> readParts(
      ActorSystem<?> system,
      List<Integer> numbers,
      Replicator.ReadConsistency consistency,
      ReplicatedTable.Listener decoder) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (int i = 0; i < numbers.size(); i += BATCH_SIZE) {
      Stream<String> batch = numbers.stream().skip(i).limit(BATCH_SIZE).map(String::valueOf);
      done = done.thenCompose(unused -> TABLE.table().read(system, batch, consistency, decoder));
    }
    return done;
  }
}
