package io.herald.speaker;

import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.forming.QueuePlace;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.lifecycle.SpeakerControl;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.settings.Settings;
import io.herald.speaker.http.StateRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * The thread-safe objects that a speaker's components share for the life of the process. Only the
 * classes that assemble the speaker see this record, and they pass each component what it needs.
 *
 * @param settings the validated, immutable settings
 * @param metrics the registry that is served at {@code /metrics}
 * @param state the registry that is served at {@code /state}, {@code /ready} and {@code /alive}
 * @param cluster the cluster that this speaker currently belongs to
 * @param queue its place among the speakers that start together
 * @param knownSpeakers the last known addresses of speakers
 * @param keys the keys that authenticate speakers
 * @param control makes the process join another cluster or stop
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
