package io.herald.speaker.metrics;

import io.herald.health.heartbeat.HeartbeatStats;
import io.herald.health.heartbeat.PeerStatus;
import io.herald.health.heartbeat.PeerView;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Metrics for the heartbeats, and for the status of the other speakers that follows from them. */
public final class HeartbeatMetrics {
  private HeartbeatMetrics() {}

  public static void register(
      Registrar registrar, Supplier<HeartbeatStats> stats, Supplier<List<PeerView>> peers) {
    registrar.series(
        Catalogue.PEERS,
        series -> {
          List<PeerView> watched = peers.get().stream().filter(PeerView::watched).toList();
          for (PeerStatus status : PeerStatus.values()) {
            long count = watched.stream().filter(peer -> peer.status() == status).count();
            series.add(count, status.label());
          }
        });
    registrar.value(Catalogue.HEARTBEAT_SENT, () -> stats.get().sent());
    registrar.value(Catalogue.HEARTBEAT_SEND_ERRORS, () -> stats.get().sendErrors());
    registrar.value(Catalogue.HEARTBEAT_RECEIVED, () -> stats.get().received());
    registrar.value(Catalogue.HEARTBEAT_REFUSALS, () -> stats.get().refusals());
    registrar.value(Catalogue.HEARTBEAT_PROBES, () -> stats.get().probes());
    registrar.value(Catalogue.HEARTBEAT_PROBES_ANSWERED, () -> stats.get().probesAnswered());
    registrar.value(Catalogue.HEARTBEAT_STALLS, () -> stats.get().stalls());
    registrar.perItem(
        Catalogue.HEARTBEAT_REJECTED,
        () -> stats.get().rejected().entrySet(),
        Map.Entry::getValue,
        entry -> Metric.label(entry.getKey()));
  }
}
