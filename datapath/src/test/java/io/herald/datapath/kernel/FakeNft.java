package io.herald.datapath.kernel;

import java.io.IOException;
import java.util.function.UnaryOperator;

/** Replaces the program for the tests of other packages. */
public final class FakeNft {
  /** Makes the type of the program visible to other packages. */
  public interface Program extends Nft.Program {}

  private FakeNft() {}

  /** Returns an {@link Nft} that calls the given program. */
  public static Nft running(Program program) {
    return new Nft(program);
  }

  /** Returns an {@link Nft} whose output is a function of its input. */
  public static Nft answering(UnaryOperator<String> program) {
    return new Nft((input, arguments) -> program.apply(input));
  }

  /** Returns an {@link Nft} that fails with an error for the scripts that contain some text. */
  public static Nft refusing(String text, String error) {
    return new Nft(
        (input, arguments) -> {
          if (input.contains(text)) {
            throw new IOException("Could not process rule: " + error);
          }
          return "";
        });
  }
}
