package io.herald.commands.migration;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * Prepares MetalLB's BGPPeer CRD for a server-side apply of Herald's.
 *
 * <p>MetalLB's controller writes a {@code caBundle} into that CRD's conversion webhook, and so owns
 * the field. A server-side apply removes only its own fields, and the API server refuses a CRD that
 * has a {@code caBundle} but no webhook. This class gives the field to the manager of the rest of
 * the webhook. The CRD's spec stays as it is, so MetalLB notices nothing.
 */
final class ConversionOwner {
  static final String PATH =
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/bgppeers.metallb.io";

  private static final String BUNDLE = "f:caBundle";

  private ConversionOwner() {}

  /** Returns the CRD's new {@code managedFields}, or empty if one manager has the whole webhook. */
  static Optional<JsonArray> unite(JsonObject definition) {
    List<JsonObject> before = Json.objects(definition, "metadata", "managedFields");
    List<JsonObject> entries = before.stream().map(JsonObject::deepCopy).toList();
    List<JsonObject> configs =
        entries.stream()
            .map(
                entry ->
                    Json.child(
                        entry, "fieldsV1", "f:spec", "f:conversion", "f:webhook", "f:clientConfig"))
            .toList();
    if (configs.stream().noneMatch(config -> config.has(BUNDLE))
        || configs.stream().noneMatch(config -> config.has("f:service"))) {
      return Optional.empty();
    }
    for (int i = 0; i < entries.size(); i++) {
      if (configs.get(i).has("f:service")) {
        configs.get(i).add(BUNDLE, new JsonObject());
      } else if (configs.get(i).has(BUNDLE)) {
        Json.child(entries.get(i), "fieldsV1", "f:spec").remove("f:conversion");
      }
    }
    return entries.equals(before)
        ? Optional.empty()
        : Optional.of(
            Json.array(
                entries.stream().filter(ConversionOwner::ownsAField).toList(), entry -> entry));
  }

  /** An entry with only an empty {@code f:spec} would own the spec itself. */
  private static boolean ownsAField(JsonObject entry) {
    return !Json.child(entry, "fieldsV1").toString().equals("{\"f:spec\":{}}");
  }
}
