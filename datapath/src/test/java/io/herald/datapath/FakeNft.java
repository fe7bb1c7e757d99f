package io.herald.datapath;

import java.util.function.UnaryOperator;

/** Replaces the program for the tests of other packages. */
public final class FakeNft {
  private FakeNft() {}

  /** Returns an {@link Nft} whose output is a function of its input. */
  public static Nft answering(UnaryOperator<String> program) {
    return new Nft((input, arguments) -> program.apply(input));
  }
}
