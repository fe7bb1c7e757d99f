package io.herald.speaker.status;

import io.herald.kubernetes.access.Tree;
import io.herald.model.json.Records;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument;
import java.util.List;
import java.util.Set;

/**
 * A speaker and its response.
 *
 * @param state the content of {@code /state}; empty if the request failed
 * @param document the typed sections of {@code state}
 * @param error why the request failed, or an empty string
 * @param denied whether the API server or the speaker responded with 403
 */
public record SpeakerView(
    SpeakerPod pod, Tree state, StateDocument document, String error, boolean denied) {

  public SpeakerView(SpeakerPod pod, Tree state, String error) {
    this(pod, state, error, false);
  }

  public SpeakerView(SpeakerPod pod, Tree state, String error, boolean denied) {
    this(pod, state, Records.read(state.fields(), StateDocument.class), error, denied);
  }

  public boolean answers() {
    return error.isEmpty();
  }

  public String node() {
    return pod.node();
  }

  /** Returns the reported version, or else the image tag. */
  public String version() {
    String version = state.at("speaker").text("version");
    return version.isEmpty() ? pod.tag() : version;
  }

  /** Returns whether the speaker's allocator holds the Lease. */
  public boolean allocates() {
    return state.at("allocator").flag("holding");
  }

  /** Returns whether the speaker's allocator places addresses, with or without the Lease. */
  boolean plans() {
    return allocates() || state.at("allocator").flag("planning");
  }

  /** Returns the addresses that the node announces at layer 2. */
  public List<String> announced() {
    return document.announced().stream().map(StateDocument.Announced::address).toList();
  }

  /** Returns the prefixes that the node announces over BGP. */
  public List<String> routes() {
    return state.at("bgp").objects("routes").stream().map(one -> one.text("prefix")).toList();
  }

  /** Returns the problems that the speaker's parts report. */
  public List<Problem> problems() {
    return state.has("problems") ? document.problems() : EarlierProblems.of(this);
  }

  /** Returns whether this speaker receives a node's heartbeats. */
  boolean hears(String other) {
    return document.peers().stream()
        .anyMatch(
            peer ->
                peer.node().equals(other) && Set.of("alive", "leaving").contains(peer.status()));
  }

  /** Returns whether this speaker expects heartbeats from a node, and gets none. */
  boolean misses(String other) {
    return document.peers().stream()
        .anyMatch(
            peer ->
                peer.node().equals(other)
                    && peer.watched()
                    && peer.listed()
                    && Set.of("suspected", "unknown").contains(peer.status()));
  }
}
