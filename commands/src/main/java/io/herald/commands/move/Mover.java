package io.herald.commands.move;

import io.herald.allocator.allocation.Annotations;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.client.HeraldClient;
import io.herald.kubernetes.access.AccessException;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.speaker.status.SpeakerPod;
import io.herald.speaker.status.SpeakerView;
import io.herald.speaker.status.Speakers;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Moves addresses by setting the preferred-node annotation. They stay on the new node without it,
 * so the annotation is removed afterwards, even if the command is interrupted. Creates a mover that
 * waits at most {@code seconds} for each move.
 */
record Mover(HeraldClient client, ProgressLine progress, int seconds) {

  /** Moves a group. */
  boolean move(Rebalancer.Move move, Speakers speakers) throws IOException {
    Optional<SpeakerView> target = speakers.on(move.to()).filter(SpeakerView::answers);
    return target.isPresent() && move(move.services(), move.addresses(), target.get().pod(), false);
  }

  /**
   * Moves addresses, and returns whether they have moved.
   *
   * @param services all Services that use the addresses
   * @param keep whether the annotation stays after the move
   */
  boolean move(
      Collection<ServiceKey> services, List<IpAddress> addresses, SpeakerPod to, boolean keep)
      throws IOException {
    Thread onInterrupt = new Thread(() -> removeAnnotation(services), "remove-annotation");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    boolean moved = false;
    try {
      for (ServiceKey service : services) {
        annotate(service, to.node());
      }
      List<String> wanted = Records.texts(addresses);
      moved =
          progress.await(
              String.join(", ", wanted) + " to be announced by " + to.node(),
              seconds,
              () -> client.view(to).announced().containsAll(wanted));
    } finally {
      if (!moved || !keep) {
        removeAnnotation(services);
      }
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
    return moved;
  }

  private void removeAnnotation(Collection<ServiceKey> services) {
    for (ServiceKey service : services) {
      try {
        annotate(service, null);
      } catch (AccessException e) {
        if (!e.isNotFound()) {
          progress.note(
              "remove the annotation %s of Service %s yourself: %s"
                  .formatted(Annotations.PREFERRED_NODE, service, e.getMessage()));
        }
      }
    }
  }

  private void annotate(ServiceKey service, @Nullable String node) throws AccessException {
    Map<String, Object> annotation = new HashMap<>();
    annotation.put(Annotations.PREFERRED_NODE, node);
    client
        .cluster()
        .patch(
            "/api/v1/namespaces/%s/services/%s".formatted(service.namespace(), service.name()),
            Map.of("metadata", Map.of("annotations", annotation)));
  }
}
