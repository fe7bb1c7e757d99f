package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the {@link Plan} from the cluster members' replicas. It reads the plan's head, which lists
 * the versions of its parts, and then the parts that this speaker lacks.
 */
public final class PlanReader {

  private static final int BATCH_SIZE = 16;
  private static final MultipartValue<MultipartPlan.Head, MultipartPlan.Part> TABLE =
      PlanReplica.TABLE;
  private static final Replicator.ReadConsistency LOCAL = Replicator.readLocal();

  private final ActorSystem<?> system;

  public PlanReader(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Reads the plan, and requires fewer responses with each attempt. Attempt 0 reads from all
   * responsive cluster members, attempt 1 from a majority of them, and later attempts only from
   * this speaker's own replica.
   */
  public CompletionStage<Plan> read(int attempt) {
    return attempt == 0
        ? read(LiveMembers.of(system).read(ReplicatedTable.TIMEOUT))
        : attempt == 1 ? readMajority(ReplicatedTable.TIMEOUT) : read(LOCAL);
  }

  public CompletionStage<Plan> readMajority(Duration timeout) {
    return read(LiveMembers.of(system).readMajority(timeout));
  }

  /**
   * Reads the plan with the given consistency, which also updates the local replica.
   *
   * @return the newest plan, or {@link Plan#EMPTY} if there is none. The stage fails if too few
   *     members respond, or if some parts of the plan are missing. Only a local read returns an
   *     incomplete plan instead of failing
   */
  public CompletionStage<Plan> read(Replicator.ReadConsistency consistency) {
    PlanAssembly assembly = new PlanAssembly();
    return readPart(assembly, TABLE.headKey(), consistency)
        .thenCompose(unused -> parts(assembly, LOCAL))
        .thenCompose(unused -> parts(assembly, consistency))
        .thenApply(
            unused -> {
              Optional<Plan> completePlan = assembly.planAfter(PlanVersion.NONE);
              Optional<Plan> partial = assembly.partialAfter(PlanVersion.NONE);
              if (completePlan.isEmpty() && partial.isPresent() && !consistency.equals(LOCAL)) {
                throw new IllegalStateException("parts are missing: " + assembly.missing());
              }
              return completePlan.or(() -> partial).orElse(Plan.EMPTY);
            });
  }

  /**
   * Reads the parts of the plan that {@code assembly} still lacks. Only {@link #BATCH_SIZE} are
   * requested at a time, so that no read times out while it waits behind the others.
   */
  private CompletionStage<Void> parts(
      PlanAssembly assembly, Replicator.ReadConsistency consistency) {
    return parts(assembly, assembly.missing(), consistency);
  }

  private CompletionStage<Void> parts(
      PlanAssembly assembly, List<Integer> numbers, Replicator.ReadConsistency consistency) {
    if (numbers.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    int batchSize = Math.min(BATCH_SIZE, numbers.size());
    return CompletableFuture.allOf(
            numbers.subList(0, batchSize).stream()
                .map(number -> readPart(assembly, TABLE.partKey(number), consistency))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            unused -> parts(assembly, numbers.subList(batchSize, numbers.size()), consistency));
  }

  private CompletionStage<Void> readPart(
      PlanAssembly assembly, Key<LWWRegister<byte[]>> key, Replicator.ReadConsistency consistency) {
    return ReplicatedTable.read(system, key, consistency)
        .thenAccept(
            register -> {
              synchronized (assembly) {
                register.ifPresent(known -> TABLE.pass(key, known, assembly::add, assembly::add));
              }
            });
  }
}
