package io.herald.lab.probe;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/**
 * Clears the client's neighbor cache entry for one address, many times per second. A single {@code
 * ip} process reads all commands, which avoids starting a process for each.
 */
final class NeighborCache implements AutoCloseable {
  private final String command;
  private final Process process;
  private final BufferedWriter commands;

  NeighborCache(String address, String networkInterface) throws IOException {
    // "neigh del" and "neigh flush" make the process exit if the entry no longer exists.
    command = "neigh replace " + address + " dev " + networkInterface + " nud failed\n";
    process =
        new ProcessBuilder("ip", "-force", "-batch", "-")
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start();
    commands = process.outputWriter(StandardCharsets.US_ASCII);
  }

  /**
   * Clears the entry. This takes effect within a fraction of a millisecond after the method
   * returns.
   */
  void forget() {
    try {
      commands.write(command);
      commands.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("ip -batch ended", e);
    }
  }

  @Override
  public void close() {
    process.destroy();
  }
}
