package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.io.IOException;

/**
 * Finds the name of the Secret with the key that the speakers share, from the spec of a speaker's
 * pod. The commands derive their token for the speakers' management port from that key.
 */
final class KeySecret {

  static final String DEFAULT = "herald-speakers";

  private KeySecret() {}

  /**
   * Returns the name of the Secret with the speakers' key, or "herald-speakers" if the pod does not
   * configure one.
   *
   * @throws IOException if the key is in a folder that is not mounted from a Secret
   */
  static String name(ClusterAccess cluster, JsonObject pod) throws IOException {
    SpeakerContainer container = new SpeakerContainer(cluster, pod);
    String secret = container.variable("HERALD_ENCRYPTION_SECRET");
    if (!secret.isEmpty()) {
      return secret;
    }
    String folder = container.variable("HERALD_ENCRYPTION_FOLDER");
    if (folder.isEmpty()) {
      return DEFAULT;
    }
    return Json.objects(container.spec(), "volumeMounts").stream()
        .filter(mount -> withSlash(Json.text(mount, "mountPath")).equals(withSlash(folder)))
        .flatMap(
            mount ->
                SpeakerContainer.named(
                    Json.objects(pod, "spec", "volumes"), Json.text(mount, "name"))
                    .stream())
        .map(volume -> Json.text(volume, "secret", "secretName"))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "the speakers' key is in HERALD_ENCRYPTION_FOLDER "
                        + folder
                        + ", which is not mounted from a Secret; set HERALD_ENCRYPTION_SECRET on the DaemonSet as well"));
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }
}
