package io.herald.kubernetes.objects;

import io.herald.model.json.Json;

/** The two kinds of status objects that say who announces a Service. They differ in one field. */
enum ServiceStatusKind {
  /** Layer 2 has {@code interfaces}, a list of objects with a name. */
  L2("ServiceL2Status", "servicel2statuses", "l2-", "interfaces"),
  /** BGP has {@code peers}, a list of names. */
  BGP("ServiceBGPStatus", "servicebgpstatuses", "bgp-", "peers");

  private final String kind;
  private final String plural;
  private final String prefix;
  private final String list;

  ServiceStatusKind(String kind, String plural, String prefix, String list) {
    this.kind = kind;
    this.plural = plural;
    this.prefix = prefix;
    this.list = list;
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

  /** Returns the name of the status field that only this kind has. */
  String list() {
    return list;
  }

  Object item(String name) {
    return this == L2 ? Json.object(Json.field("name", name)) : name;
  }
}
