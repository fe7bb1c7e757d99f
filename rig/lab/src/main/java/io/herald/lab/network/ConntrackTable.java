package io.herald.lab.network;

import java.util.stream.Stream;

/** The conntrack table of a namespace. */
public record ConntrackTable(Namespace namespace) {
  private static final int MAX_ATTEMPTS = 200;

  /** Deletes the entries that match these options of the program {@code conntrack}. */
  public void delete(String... filter) {
    var command =
        Stream.concat(Stream.of("conntrack", "-D"), Stream.of(filter)).toArray(String[]::new);
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      // The program stops at the first entry that has expired since it was listed.
      if (!namespace.run(command).output().contains("such conntrack doesn't exist")) {
        return;
      }
    }
    throw new LabException(String.join(" ", command) + " does not finish in " + namespace);
  }
}
