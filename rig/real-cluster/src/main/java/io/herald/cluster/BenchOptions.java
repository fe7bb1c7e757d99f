package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.network.LabException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options with which a benchmark on the real cluster compares two images of Herald. */
public final class BenchOptions {
  @Option(
      names = "--image",
      paramLabel = "TAR",
      description =
          "Herald's image archive, such as one from rig/real-cluster/earlier-image"
              + " (default: the one that bin/image makes)")
  private Path image = Checkout.file("image/target/herald-image.tar");

  @Option(
      names = "--rounds",
      defaultValue = "1",
      description = "how often each failure of a node is measured (default: ${DEFAULT-VALUE})")
  private int rounds;

  /** Rejects invalid values before a cluster is started. */
  public void validate() {
    if (rounds < 1) {
      throw new LabException("--rounds: at least 1");
    }
    if (!Files.isRegularFile(image)) {
      throw new LabException("--image: there is no file " + image);
    }
  }

  public Path image() {
    return image;
  }

  public int rounds() {
    return rounds;
  }

  /** Installs a folder of {@code manifests}, with the image's name in place of the usual one. */
  public void install(RealCluster cluster, String folder) {
    var name = ImageArchive.name(cluster, image);
    cluster.installHerald(folder);
    cluster
        .kubectl("-n", "herald-system", "set", "image", "daemonset/speaker", "speaker=" + name)
        .orThrow("using the image " + name);
  }
}
