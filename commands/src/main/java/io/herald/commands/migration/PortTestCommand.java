package io.herald.commands.migration;

import io.herald.commands.cli.Subcommand;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs in each test pod of {@code preflight}. It listens on the management port, and prints a line
 * for each port of another node that it has reached. It runs until its pod is deleted.
 */
@Command(name = PortTestCommand.NAME, hidden = true)
public final class PortTestCommand extends Subcommand {
  static final String NAME = "__test-ports";

  static final String LISTENING = "listening";

  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  @Parameters(index = "0")
  private int managementPort;

  @Parameters(index = "1")
  private int meshPort;

  @Parameters(index = "2..*")
  private List<String> peers = new ArrayList<>();

  /** Returns the line that reports success for a port of a node. */
  static String reached(String peer, int port) {
    return "reached " + peer + " " + port;
  }

  @Override
  protected int run() throws IOException {
    try (ServerSocket listener = listen()) {
      report(LISTENING);
      for (String peer : peers) {
        Threads.start("herald-port-test", () -> reach(peer, managementPort));
        Threads.start("herald-port-test", () -> reach(peer, meshPort));
      }
      while (true) {
        listener.accept().close();
      }
    }
  }

  private ServerSocket listen() throws IOException {
    try {
      return new ServerSocket(managementPort);
    } catch (IOException e) {
      throw new IOException("cannot listen on TCP " + managementPort + ": " + e.getMessage(), e);
    }
  }

  private void reach(String peer, int port) {
    while (!isReachable(peer, port)) {
      LockSupport.parkNanos(ATTEMPT.toNanos());
    }
    report(reached(peer, port));
  }

  /**
   * The mesh port belongs to MetalLB's speaker, which may be restarting or may not use it. The test
   * therefore does not listen there, and a refused connection counts as an answer.
   */
  private boolean isReachable(String peer, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(peer, port), (int) ATTEMPT.toMillis());
      return true;
    } catch (IOException e) {
      return port == meshPort && e instanceof ConnectException;
    }
  }

  private synchronized void report(String line) {
    printLine(line);
    out().flush();
  }
}
