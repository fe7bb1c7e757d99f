package io.herald.announcer;

import io.herald.health.liveness.KubeletResult;
import io.herald.health.probe.KubeletProbes;
import io.herald.model.report.SpeakerReport;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Kubelets that answer on the given nodes, and are unreachable on all others. */
record FakeKubelets(Set<String> up) implements KubeletProbes {

  @Override
  public CompletionStage<Boolean> listens(SpeakerReport node) {
    return CompletableFuture.completedFuture(up.contains(node.node()));
  }

  @Override
  public CompletionStage<KubeletResult> probe(SpeakerReport node) {
    return listens(node)
        .thenApply(listens -> listens ? KubeletResult.ANSWERS : KubeletResult.UNREACHABLE);
  }
}
