package io.herald.commands.client;

import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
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
  static String name(ClusterAccess cluster, Tree pod) throws IOException {
    SpeakerContainer container = new SpeakerContainer(cluster, pod);
    String secret = container.variable("HERALD_ENCRYPTION_SECRET");
    if (!secret.isEmpty()) {
      return secret;
    }
    String folder = container.variable("HERALD_ENCRYPTION_FOLDER");
    if (folder.isEmpty()) {
      return DEFAULT;
    }
    return container.spec().objects("volumeMounts").stream()
        .filter(mount -> withSlash(mount.text("mountPath")).equals(withSlash(folder)))
        .flatMap(
            mount ->
                SpeakerContainer.named(pod.at("spec").objects("volumes"), mount.text("name"))
                    .stream())
        .map(volume -> volume.at("secret").text("secretName"))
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
