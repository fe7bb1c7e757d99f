package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.client.InstallRecord;
import io.herald.commands.documents.DocumentReader;
import io.herald.model.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Builds the options and the objects of the installer's tests. */
final class InstallFixtures {

  private InstallFixtures() {}

  static InstallOptions options(String line) {
    return picocli.CommandLine.populateCommand(
        new InstallOptions(), line.isBlank() ? new String[0] : line.split(" +"));
  }

  static JsonObject yaml(String text) {
    try {
      return DocumentReader.read("test", text).get(0).content();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the speakers' DaemonSet with these fields in its pod's spec. */
  static JsonObject daemonSet(String podSpec) {
    return yaml(
        "{metadata: {name: speaker, namespace: herald-system}, spec: {template: {spec: {%s}}}}"
            .formatted(podSpec));
  }

  /** Returns {@code live} with the record that {@code manifest} was last applied to it. */
  static JsonObject appliedFrom(JsonObject manifest, JsonObject live) {
    JsonObject object = live.deepCopy();
    Json.child(object, "metadata")
        .add(
            "annotations",
            Json.object(Json.field(InstallRecord.LAST_APPLIED, manifest.toString())));
    return object;
  }
}
