package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Reads the image archives that {@code bin/image} and {@code rig/real-cluster/earlier-image} build.
 */
public final class ImageArchive {
  private ImageArchive() {}

  /** Returns the archive of an earlier commit, and builds it unless it is cached. */
  public static Path ofCommit(String commit) throws IOException, InterruptedException {
    var build =
        new ProcessBuilder(Checkout.file("rig/real-cluster/earlier-image").toString(), commit)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    var file = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (Patience.waitFor(build, "earlier-image") != 0) {
      throw new LabException("the image of " + commit + " could not be made");
    }
    return Path.of(file);
  }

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
