package io.herald.bgp;

/**
 * Why a node has no session with a BGPPeer.
 *
 * @param field the field of its {@code spec} that {@code reason} is about, or an empty string
 */
public record PeerRefusal(String field, String reason, String fix) {

  /** Returns the field and what is wrong with it. */
  public String description() {
    return field.isEmpty() ? reason : "spec." + field + " " + reason;
  }
}
