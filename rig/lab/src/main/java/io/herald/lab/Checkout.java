package io.herald.lab;

import io.herald.lab.network.LabException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The location of this repository on the machine. The lab always runs from a checkout. */
public final class Checkout {
  private static final Path ROOT = find();

  private Checkout() {}

  /** Returns a file or folder of the repository, such as {@code manifests/base}. */
  public static Path file(String path) {
    return ROOT.resolve(path);
  }

  /** Returns whether {@code bin/herald} and {@code bin/image} use the native executable. */
  public static boolean usesNative() {
    return "true".equals(System.getenv("HERALD_NATIVE"));
  }

  private static Path find() {
    try {
      var code = Checkout.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      for (var folder = Path.of(code); folder != null; folder = folder.getParent()) {
        if (Files.isRegularFile(folder.resolve("bin/herald"))) {
          return folder;
        }
      }
    } catch (URISyntaxException e) {
      // The exception below reports the failure.
    }
    throw new LabException("the lab must run from a checkout of the repository");
  }
}
