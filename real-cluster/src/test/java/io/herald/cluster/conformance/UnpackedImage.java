package io.herald.cluster.conformance;

import io.herald.cluster.RealCluster;
import io.herald.lab.apiserver.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An image as a folder, for nodes that have no container runtime.
 *
 * @param root the image's files
 * @param workingDir where its command starts
 * @param environment its variables, as {@code NAME=VALUE}
 * @param command its program and the default arguments
 */
record UnpackedImage(Path root, String workingDir, List<String> environment, List<String> command) {

  /**
   * Unpacks an archive of {@code bin/image}, whose layers delete nothing, on the cluster's disk.
   */
  static UnpackedImage of(Path archive, RealCluster cluster) {
    var root = cluster.disk().resolve("image");
    var manifest = Json.read("{\"images\": " + read(cluster, archive, "manifest.json") + "}");
    var unpack =
        "mkdir -p \"$2\" && tar -xOf \"$0\" \"$1\" | tar --warning=no-unknown-keyword -xzC \"$2\"";
    for (var layer : Json.texts(manifest.at("/images/0/Layers"))) {
      run(cluster, "sh", "-c", unpack, archive.toString(), layer, root.toString());
    }
    var config =
        Json.read(read(cluster, archive, manifest.at("/images/0/Config").asText())).path("config");
    return new UnpackedImage(
        root,
        Json.text(config, "WorkingDir"),
        Json.texts(config.path("Env")),
        Stream.of("Entrypoint", "Cmd")
            .flatMap(part -> Json.texts(config.path(part)).stream())
            .toList());
  }

  private static String read(RealCluster cluster, Path archive, String file) {
    return run(cluster, "tar", "-xOf", archive.toString(), file);
  }

  private static String run(RealCluster cluster, String... command) {
    return cluster.clientHost().namespace().run(command).orThrow("unpacking the image");
  }
}
