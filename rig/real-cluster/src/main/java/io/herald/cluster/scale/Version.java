package io.herald.cluster.scale;

import io.herald.cluster.ImageArchive;
import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A version of Herald.
 *
 * @param name a commit, or {@link #CHECKOUT}
 * @param image its image archive
 */
record Version(String name, Path image) {
  static final String CHECKOUT = "checkout";

  static Version of(String name) throws IOException, InterruptedException {
    return new Version(
        name,
        name.equals(CHECKOUT)
            ? Checkout.file("image/target/herald-image.tar")
            : ImageArchive.ofCommit(name));
  }
}
