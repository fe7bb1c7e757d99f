package io.herald.lab.image;

import io.herald.lab.network.LabException;
import java.io.IOException;

/** Tests the image for {@code bin/image}. The exit status is 1 when the test fails. */
public final class ImageMain {
  private ImageMain() {}

  /** Runs the test, and ignores any arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      var address = ImageTrial.run();
      System.out.println("speakers from it gave a Service " + address + " and answer for it");
    } catch (LabException e) {
      System.err.println("the image does not do its work: " + e.getMessage());
      System.exit(1);
    }
  }
}
