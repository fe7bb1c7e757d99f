package io.herald.view;

import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument;
import io.herald.runtime.RuntimeKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A speaker's pod, and the outcome of a request for that speaker's {@code /state}.
 *
 * @param document the response, which is empty if the request failed
 * @param error why the request failed, or an empty string
 * @param denied whether the API server or the speaker responded with 403
 */
public record SpeakerView(SpeakerPod pod, StateDocument document, String error, boolean denied) {

  public static SpeakerView answered(SpeakerPod pod, StateDocument document) {
    return new SpeakerView(pod, document, "", false);
  }

  public static SpeakerView failed(SpeakerPod pod, String error) {
    return new SpeakerView(pod, StateDocument.EMPTY, error, false);
  }

  public boolean answers() {
    return error.isEmpty();
  }

  public String node() {
    return pod.node();
  }

  /** Returns the version that the speaker reports, or the tag of its image if it reports none. */
  public String version() {
    String version = document.speaker().version();
    return version.isEmpty() ? pod.tag() : version;
  }

  /** Returns the kind of speaker, or nothing if the speaker did not respond. */
  public Optional<RuntimeKind> runtime() {
    boolean isNative = document.speaker().runtime().equals(RuntimeKind.NATIVE.toString());
    return Optional.of(isNative ? RuntimeKind.NATIVE : RuntimeKind.JVM).filter(kind -> answers());
  }

  /** Returns whether the speaker's allocator holds the Lease. */
  public boolean allocates() {
    return document.allocator().holding();
  }

  /**
   * Returns whether the speaker's allocator writes the plan, which it can do with or without the
   * Lease.
   */
  boolean plans() {
    return allocates() || document.allocator().planning();
  }

  /** Returns the addresses that the node announces at layer 2. */
  public List<String> announced() {
    return document.announced().stream().map(StateDocument.Announced::address).toList();
  }

  /** Returns the prefixes that the node announces over BGP. */
  public List<String> routes() {
    return document.bgp().stream()
        .flatMap(bgp -> bgp.routes().stream())
        .map(StateDocument.BgpRoute::prefix)
        .toList();
  }

  /** Returns the problems that the speaker reports. */
  public List<Problem> problems() {
    return document.problems();
  }

  /**
   * Returns whether this speaker receives heartbeats from the speaker on the node {@code other}.
   */
  boolean receivesHeartbeatsFrom(String other) {
    return document.peers().stream()
        .anyMatch(
            peer ->
                peer.node().equals(other) && Set.of("alive", "leaving").contains(peer.status()));
  }

  /**
   * Returns whether this speaker expects heartbeats from the speaker on the node {@code other}, and
   * receives none.
   */
  boolean missesHeartbeatsFrom(String other) {
    return document.peers().stream()
        .anyMatch(
            peer ->
                peer.node().equals(other)
                    && peer.watched()
                    && peer.listed()
                    && Set.of("suspected", "unknown").contains(peer.status()));
  }
}
