package io.herald.speaker;

import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.forming.QueuePlace;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.lifecycle.SpeakerControl;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.settings.Settings;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * The thread-safe objects that a speaker's components share for the life of the process. Only the
 * classes that assemble the speaker see this record, and they pass each component what it needs.
 *
 * @param metrics the registry that is served at {@code /metrics}
 * @param state the registry that is served at {@code /state}, {@code /ready} and {@code /alive}
 * @param cluster the Akka cluster that this speaker currently belongs to
 * @param queue this speaker's place in the queue that lets speakers join the cluster in small
 *     groups
 * @param knownSpeakers the last known IP addresses of the speakers, which discovery uses while the
 *     API server is down
 * @param keys the keys with which speakers authenticate each other
 * @param control lets an actor make this process join another cluster
 */
public record SpeakerContext(
    Settings settings,
    PrometheusRegistry metrics,
    StateRegistry state,
    ClusterView cluster,
    QueuePlace queue,
    KnownSpeakers knownSpeakers,
    SpeakerKeys keys,
    SpeakerControl control) {}
