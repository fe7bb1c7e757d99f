package io.herald.bgp;

/**
 * The reason why a node opens no session for a BGPPeer.
 *
 * @param field the field in the BGPPeer's {@code spec} that is at fault, or an empty string
 * @param reason what is wrong, worded to follow the field's name if there is one
 * @param fix what the user can do about it
 */
public record PeerRefusal(String field, String reason, String fix) {

  /** Returns the field and what is wrong with it, such as "spec.peerAddress is link-local". */
  public String description() {
    return field.isEmpty() ? reason : "spec." + field + " " + reason;
  }
}
