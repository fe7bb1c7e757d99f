package io.herald.cluster;

import io.herald.lab.apiserver.json.Json;
import java.nio.file.Path;

/** Reads image archives as {@code bin/image} and {@code real-cluster/earlier-image} make them. */
public final class ImageArchive {
  private ImageArchive() {}

  /** The name by which the pods of a cluster that has loaded an archive can use its image. */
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
