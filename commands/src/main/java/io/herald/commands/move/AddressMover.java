package io.herald.commands.move;

import io.herald.commands.access.AccessException;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.client.HeraldClient;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Moves addresses to another node by setting {@code herald.io/preferred-node} on their Services.
 * The addresses stay on the new node without that annotation, so it is removed afterwards, even if
 * the user presses Ctrl-C.
 *
 * @param seconds how long to wait for each move
 */
record AddressMover(HeraldClient client, ProgressLine progress, int seconds) {

  /**
   * Carries out a move that {@code drain} or {@code rebalance} has planned, and returns whether it
   * completed in time. It is not attempted if the speaker on the target node does not respond.
   */
  boolean move(Rebalancer.Move move, Speakers speakers) throws IOException {
    Optional<SpeakerView> target = speakers.on(move.to()).filter(SpeakerView::answers);
    return target.isPresent() && move(move.services(), move.addresses(), target.get().pod(), false);
  }

  /**
   * Moves addresses to the node of the speaker {@code to}, and returns whether it announces them in
   * time.
   *
   * @param services all Services that use the addresses
   * @param keep whether to leave the annotation {@code herald.io/preferred-node} on the Services
   *     after a successful move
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
              (wanted.size() > 2 ? wanted.size() + " addresses" : String.join(", ", wanted))
                  + " to be announced by "
                  + to.node(),
              seconds,
              () -> Set.copyOf(client.announcements(to).announced()).containsAll(wanted));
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
                  .formatted(ServiceAnnotation.PREFERRED_NODE.key(), service, e.getMessage()));
        }
      }
    }
  }

  private void annotate(ServiceKey service, @Nullable String node) throws AccessException {
    Map<String, Object> annotation = new HashMap<>();
    annotation.put(ServiceAnnotation.PREFERRED_NODE.key(), node);
    client
        .cluster()
        .patch(
            "/api/v1/namespaces/%s/services/%s".formatted(service.namespace(), service.name()),
            Map.of("metadata", Map.of("annotations", annotation)));
  }
}
