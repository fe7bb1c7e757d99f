package io.herald.commands.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import org.junit.jupiter.api.Test;

class ConversionOwnerTest {

  private static String entry(String manager, String fields) {
    return """
        {"manager": "%s", "fieldsV1": {"f:spec": {"f:conversion": {"f:webhook": {"f:clientConfig": {%s}}}}}}"""
        .formatted(manager, fields);
  }

  private static JsonObject definition(String... entries) {
    return Json.parse("{\"metadata\": {\"managedFields\": [" + String.join(",", entries) + "]}}");
  }

  @Test
  void bundleOfTheController_goesToTheManagerOfTheWebhook_once() {
    JsonObject split =
        definition(entry("helm", "\"f:service\": {}"), entry("controller", "\"f:caBundle\": {}"));
    JsonObject united = definition(entry("helm", "\"f:service\": {}, \"f:caBundle\": {}"));

    assertThat(ConversionOwner.unite(split))
        .contains(Json.child(united, "metadata").getAsJsonArray("managedFields"));
    assertThat(ConversionOwner.unite(united)).isEmpty();
    assertThat(ConversionOwner.unite(definition())).isEmpty();
  }
}
