package io.herald.kubernetes.writers;

import io.herald.model.json.Json;

/**
 * The two kinds of MetalLB's status objects that say which node announces a Service. Their statuses
 * differ in only one field.
 */
enum ServiceStatusKind {
  /**
   * ServiceL2Status, whose {@code status.interfaces} is a list of objects that each have a {@code
   * name}.
   */
  L2("ServiceL2Status", "servicel2statuses", "l2-", "interfaces"),
  /** ServiceBGPStatus, whose {@code status.peers} is a list of BGPPeer names. */
  BGP("ServiceBGPStatus", "servicebgpstatuses", "bgp-", "peers");

  private final String kind;
  private final String plural;
  private final String prefix;
  private final String listField;

  ServiceStatusKind(String kind, String plural, String prefix, String list) {
    this.kind = kind;
    this.plural = plural;
    this.prefix = prefix;
    this.listField = list;
  }

  String kind() {
    return kind;
  }

  String plural() {
    return plural;
  }

  String prefix() {
    return prefix;
  }

  /**
   * Returns the name of the status field that only this kind has: {@code interfaces} or {@code
   * peers}.
   */
  String listField() {
    return listField;
  }

  Object item(String name) {
    return this == L2 ? Json.object(Json.field("name", name)) : name;
  }
}
