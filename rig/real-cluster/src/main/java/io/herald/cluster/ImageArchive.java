package io.herald.cluster;

import io.herald.lab.apiserver.json.Json;
import java.nio.file.Path;

/**
 * Reads the image archives that {@code bin/image} and {@code rig/real-cluster/earlier-image} build.
 */
public final class ImageArchive {
  private ImageArchive() {}

  /** Returns the name by which pods refer to an archive's image after the cluster has loaded it. */
  public static String name(RealCluster cluster, Path archive) {
    var manifest =
        cluster
            .clientHost()
            .namespace()
            .run("tar", "-xOf", archive.toAbsolutePath().toString(), "manifest.json")
            .orThrow("reading the name of the image in " + archive);
    return Json.read("{\"images\": " + manifest + "}").at("/images/0/RepoTags/0").asText();
  }
}
