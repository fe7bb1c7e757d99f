package io.herald.bootstrap.deadnodes;

import akka.actor.typed.javadsl.ActorContext;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.protocol.DeadNodeCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the pods of nodes that have returned as ready again. It runs on the thread of {@link
 * DeadNodes}.
 */
final class PodRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(PodRecovery.class);

  private final ActorContext<DeadNodeCommand> context;
  private final Optional<PodWithdrawal> kubernetes;
  private final Consumer<String> onIncomplete;
  private final Set<String> inProgress = new HashSet<>();

  /** {@code onIncomplete} receives each node on which some pods may still be marked. */
  PodRecovery(
      ActorContext<DeadNodeCommand> context,
      Optional<PodWithdrawal> kubernetes,
      Consumer<String> onIncomplete) {
    this.context = context;
    this.kubernetes = kubernetes;
    this.onIncomplete = onIncomplete;
  }

  /** Whether the node's pods are being marked ready. A new vote on it has to wait. */
  boolean isInProgress(String node) {
    return inProgress.contains(node);
  }

  /**
   * Reverts this speaker's marks. After a reboot only the node's kubelet knows whether its pods are
   * ready.
   */
  void release(SilentNode node) {
    if (node.written) {
      PodWithdrawal api = kubernetes.orElseThrow();
      List<ObjectRef> pods = List.copyOf(node.withdrawn);
      inProgress.add(node.name);
      context.pipeToSelf(
          node.sameBoot
              .get()
              .exceptionally(failure -> false)
              .thenCompose(same -> api.release(node.name, same ? pods : List.of())),
          (ready, failure) -> new DeadNodes.Step(() -> onReleased(node, ready, failure)));
    }
  }

  private void onReleased(SilentNode node, @Nullable Integer ready, @Nullable Throwable failure) {
    inProgress.remove(node.name);
    log(node.name, ready, failure);
    if (ready == null || ready < node.withdrawn.size()) {
      onIncomplete.accept(node.name);
    }
  }

  /** Reverts the marks that other speakers have put on the pods of this speaker's node. */
  void takeBack(String self) {
    kubernetes.ifPresent(
        api ->
            context.pipeToSelf(
                api.takeBack(self),
                (pods, failure) -> new DeadNodes.Step(() -> log(self, pods, failure))));
  }

  private static void log(String node, @Nullable Integer pods, @Nullable Throwable failure) {
    if (pods == null) {
      LOG.atWarn()
          .addKeyValue("node", node)
          .setCause(failure)
          .log("a node's pods may still be declared not ready");
    } else if (pods > 0) {
      LOG.atInfo()
          .addKeyValue("node", node)
          .addKeyValue("pods", pods)
          .log("declared a node's pods ready again");
    }
  }
}
