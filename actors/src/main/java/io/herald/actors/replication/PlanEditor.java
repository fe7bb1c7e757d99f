package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.replication.ValuePublisher.Revision;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which parts of the {@link Plan} to write. If another allocator has written a plan with a
 * higher version, the editor drops its own plan, and passes the newer one to its allocator.
 */
final class PlanEditor implements ValuePublisher.Editor<Plan, PlanEditor.Seen> {
  private static final Logger log = LoggerFactory.getLogger(PlanEditor.class);

  /**
   * A plan in the replicated data. {@code read} is true if it comes from the initial read, and
   * false if it comes from the subscription.
   */
  record Seen(Plan plan, boolean read) {}

  private final Consumer<Plan> onNewerPlan;
  private volatile Plan latest = Plan.EMPTY;
  private Optional<MultipartPlan> published = Optional.empty();
  private boolean hasRead;

  PlanEditor(Consumer<Plan> onNewerPlan) {
    this.onNewerPlan = onNewerPlan;
  }

  @Override
  public Behavior<?> watch(Consumer<Seen> observer) {
    return Behaviors.<Object>setup(
        context -> {
          ActorSystem<?> system = context.getSystem();
          context.spawn(
              RetriedRead.<Plan>ofAttempts(
                  attempt -> read(system, attempt), plan -> observer.accept(new Seen(plan, true))),
              "previous");
          return PlanReplica.follow(
              () -> latest.version(), plan -> observer.accept(new Seen(plan, false)));
        });
  }

  /**
   * Starts one attempt to read the previous allocator's plan. Speakers that have just died do not
   * respond, so each attempt asks fewer: first all, then a majority, which still includes one with
   * the newest plan. If even that fails, this speaker's own copy is the best one available.
   */
  private static CompletionStage<Plan> read(ActorSystem<?> system, int attempt) {
    Replicator.ReadConsistency consistency =
        switch (attempt) {
          case 0 -> LiveMembers.of(system).read(ReplicatedTable.TIMEOUT);
          case 1 -> LiveMembers.of(system).readMajority(ReplicatedTable.TIMEOUT);
          default -> Replicator.readLocal();
        };
    return PlanReplica.read(system, consistency)
        .whenComplete(
            (plan, failure) -> {
              if (failure != null) {
                log.atInfo()
                    .addKeyValue("attempt", attempt)
                    .addKeyValue("reason", failure.getMessage())
                    .log("cannot read the previous plan from the other speakers, trying again");
              }
            });
  }

  @Override
  public Optional<Revision> observe(Seen seen) {
    boolean newer = seen.plan().version().isAfter(latest.version());
    latest = newer ? seen.plan() : latest;
    hasRead |= seen.read();
    if (seen.read() || (newer && hasRead)) {
      onNewerPlan.accept(latest);
    }
    if (!newer) {
      return Optional.empty();
    }
    // The empty revision cancels the head of this allocator's outdated plan.
    published = Optional.empty();
    return Optional.of(new Revision(latest.version(), List.of(), Optional.empty()));
  }

  @Override
  public Optional<Revision> publish(Plan plan) {
    if (latest.version().isAfter(plan.version())) {
      return Optional.empty();
    }
    latest = plan;
    published = Optional.of(MultipartPlan.of(plan, published));
    return published.map(PlanEditor::revision);
  }

  static Revision revision(MultipartPlan plan) {
    return new Revision(
        plan.head().version(),
        plan.changed().stream()
            .map(number -> PlanReplica.TABLE.part(number, plan.parts().get(number)))
            .toList(),
        Optional.of(PlanReplica.TABLE.head(plan.head())));
  }
}
