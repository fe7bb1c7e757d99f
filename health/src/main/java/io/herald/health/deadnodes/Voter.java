package io.herald.health.deadnodes;

import io.herald.actors.protocol.DeadNodeCommand.Examine;
import io.herald.actors.protocol.DeadNodeCommand.Examined;
import io.herald.health.deadnodes.verdict.Facts;
import io.herald.health.deadnodes.verdict.SilentNode;
import io.herald.health.neighbor.LanHostProbes.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Casts this speaker's vote on whether a silent node is alive, by probing the node. The speaker
 * abstains if its ARP rate limit prevents the probe.
 */
record Voter(String self, KernelProber prober) {
  /**
   * Probes a node at another speaker's request, and replies with this speaker's vote. There is no
   * reply if this speaker knows no address for the node.
   */
  void answer(Examine request, Facts facts) {
    facts
        .target(request.node())
        .map(target -> request.kubelet() ? probeKubelet(target, facts) : prober.probe(target))
        .ifPresent(probe -> cast(request.node(), probe, request.replyTo()::tell));
  }

  /**
   * Probes the node and casts this speaker's vote, in a vote that this speaker has started itself.
   * A probe that fails with an error counts as an answer from the node, which ends the vote.
   */
  void vote(SilentNode target, Consumer<Examined> replyTo) {
    cast(target.node(), prober.probe(target).exceptionally(failure -> Result.ANSWERED), replyTo);
  }

  private CompletionStage<Result> probeKubelet(SilentNode target, Facts facts) {
    return facts.hears(target.node())
        ? CompletableFuture.completedStage(Result.ANSWERED)
        : prober
            .kubeletResponds(target)
            .thenApply(alive -> alive ? Result.ANSWERED : Result.SILENT);
  }

  private void cast(String node, CompletionStage<Result> probe, Consumer<Examined> replyTo) {
    probe.thenAccept(
        result -> {
          if (result != Result.NOT_PROBED) {
            replyTo.accept(new Examined(node, self, result == Result.ANSWERED));
          }
        });
  }
}
