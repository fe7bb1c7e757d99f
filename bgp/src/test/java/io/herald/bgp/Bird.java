package io.herald.bgp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A router that runs BIRD, in a namespace. */
final class Bird {

  private static final Path PROGRAM = Path.of("/usr/sbin/bird");

  private final Path control;

  /** Starts BIRD with these protocols in addition to the usual ones. */
  Bird(Namespace namespace, Path folder, String protocols) {
    control = folder.resolve("bird.ctl");
    Path configuration = folder.resolve("bird.conf");
    try {
      Files.createDirectories(folder);
      Files.writeString(
          configuration,
          """
          router id 10.7.0.2;
          protocol device { scan time 1; }
          protocol kernel { ipv4 { export where source = RTS_BGP; }; }
          protocol kernel { ipv6 { export where source = RTS_BGP; }; }
          """
              + protocols);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Namespace.run(List.of(PROGRAM.toString(), "-p", "-c", configuration.toString()));
    namespace.start(
        folder.resolve("bird.log"), PROGRAM + " -f -c " + configuration + " -s " + control);
  }

  static boolean isInstalled() {
    return Files.isExecutable(PROGRAM);
  }

  /** Returns the output of {@code birdc} for a command. */
  String ask(String command) {
    return Namespace.run(birdc(command));
  }

  private List<String> birdc(String command) {
    return List.of("birdc", "-s", control.toString(), command);
  }

  /**
   * Returns what the protocol {@code p_PEER} has received for a prefix; empty if it has received
   * nothing.
   */
  String route(String prefix, String peer) {
    // birdc fails for a prefix that the router does not have at all.
    String answer =
        Namespace.output(birdc("show route for " + prefix + " all protocol p_" + peer)).text();
    return answer.contains(prefix) ? answer : "";
  }
}
