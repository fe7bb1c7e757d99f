package io.herald.health.deadnodes;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.neighbor.LanProbes.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Casts this speaker's votes. It abstains if its ARP rate limit leaves no room for a probe. */
record Voter(String self, KernelProber prober) {
  /** Votes at another speaker's request. */
  void answer(Examine request, Facts facts) {
    facts
        .target(request.node())
        .map(target -> request.kubelet() ? probeKubelet(target, facts) : prober.of(target))
        .ifPresent(probe -> cast(request.node(), probe, request.replyTo()));
  }

  /** Takes part in this speaker's own vote, which a probe that fails with an error ends. */
  void vote(SilentNode target, ActorRef<DeadNodeCommand> replyTo) {
    cast(target.node(), prober.of(target).exceptionally(failure -> Result.ANSWERED), replyTo);
  }

  private CompletionStage<Result> probeKubelet(SilentNode target, Facts facts) {
    return facts.hears(target.node())
        ? CompletableFuture.completedStage(Result.ANSWERED)
        : prober
            .kubeletResponds(target)
            .thenApply(alive -> alive ? Result.ANSWERED : Result.SILENT);
  }

  private void cast(String node, CompletionStage<Result> probe, ActorRef<DeadNodeCommand> replyTo) {
    probe.thenAccept(
        result -> {
          if (result != Result.NOT_PROBED) {
            replyTo.tell(new Examined(node, self, result == Result.ANSWERED));
          }
        });
  }
}
