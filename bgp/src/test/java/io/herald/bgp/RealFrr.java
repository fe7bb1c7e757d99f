package io.herald.bgp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * An FRR in a namespace: the one installed on this machine, or that of another Debian system whose
 * root folder {@code -Dherald.frr} names.
 */
final class RealFrr {

  static final String PROGRAMS = "/usr/lib/frr";

  private static final Path DEBIAN = Path.of(System.getProperty("herald.frr", "/"));

  /** From FRR 10 on, mgmtd holds part of zebra's configuration. */
  private static final boolean HAS_MANAGER = has("mgmtd");

  final Path sockets;
  private final String alone;
  private final Namespace namespace;
  private final Map<String, Process> daemons = new HashMap<>();

  /** Starts zebra, bfdd and bgpd with nothing configured; {@code folder} is new. */
  RealFrr(Namespace namespace, Path folder) {
    this.namespace = namespace;
    this.sockets = folder;
    try {
      Files.createDirectories(folder);
      // The daemons drop root privileges.
      for (Path path = folder; path.startsWith("/tmp/"); path = path.getParent()) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        if (path.getParent().equals(Path.of("/tmp"))) {
          break;
        }
      }
      Files.createFile(folder.resolve("empty.conf"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The sockets through which mgmtd and the other daemons connect have a fixed path on each
    // machine.
    alone = inItsPlace(folder.resolve("alone"), Map.of("/run/frr", folder));
    Namespace.run(List.of("chown", "-R", "frr:frr", folder.toString()));
    if (HAS_MANAGER) {
      start("mgmtd");
    }
    start("zebra");
    start("bfdd");
    start("bgpd");
  }

  static boolean isInstalled() {
    return has("bgpd");
  }

  static boolean has(String program) {
    return Files.isExecutable(Path.of(DEBIAN + PROGRAMS, program));
  }

  /**
   * Creates a wrapper script for FRR's programs.
   *
   * @param folders the folders that such a program sees in place of the machine's own
   * @return the prefix for a command that uses the script
   */
  static String inItsPlace(Path script, Map<String, Path> folders) {
    StringBuilder text = new StringBuilder();
    folders.forEach(
        (place, folder) ->
            text.append("mkdir -p %1$s && mount --bind %2$s %1$s && ".formatted(place, folder)));
    if (!DEBIAN.equals(Path.of("/"))) {
      text.append("mount --bind ").append(DEBIAN.resolve("usr")).append(" /usr && ");
    }
    try {
      Files.writeString(script, text.append("exec \"$@\"\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "sh " + script + " ";
  }

  void start(String daemon) {
    // Newer versions lack this option, and use their own folder for that socket.
    boolean hasControl =
        daemon.equals("bfdd")
            && namespace.ask(alone + PROGRAMS + "/bfdd --help").contains("--bfdctl");
    String arguments = hasControl ? "--bfdctl " + sockets + "/bfdd.sock" : "";
    if (!daemon.equals("mgmtd")) {
      arguments += " -z " + sockets + "/zserv.api -f " + sockets + "/empty.conf";
    }
    Process process =
        namespace.start(
            sockets.resolve(daemon + ".log"),
            alone
                + "%s/%s --vty_socket %s -i %s/%s.pid -u frr -g frr -P 0 %s"
                    .formatted(PROGRAMS, daemon, sockets, sockets, daemon, arguments.strip())
                    .strip());
    Awaitility.await(daemon).until(() -> answers(daemon));
    daemons.put(daemon, process);
  }

  private boolean answers(String daemon) {
    try {
      return ask(daemon, "show version").startsWith("FRR");
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Runs these commands on a daemon, and returns the answer to the last one. */
  String ask(String daemon, String... commands) {
    try (VtyClient client =
        VtyClient.connect(sockets.resolve(daemon + ".vty"), Duration.ofSeconds(10))) {
      String answer = "";
      for (String command : commands) {
        answer = client.ask(command).text();
      }
      return answer;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether this process is connected to a daemon. */
  boolean hasVisitor(String daemon) {
    try (Stream<String> sockets = Files.lines(Path.of("/proc/net/unix"))) {
      return sockets.anyMatch(line -> line.endsWith(this.sockets + "/" + daemon + ".vty"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String configuration() {
    return ask("bgpd", "show running-config");
  }

  /** Makes a daemon stop responding, as on a node without power. */
  void silence(String daemon) {
    Namespace.run(List.of("kill", "-STOP", String.valueOf(daemons.get(daemon).pid())));
  }

  void crash(String daemon) {
    Namespace.kill(daemons.get(daemon));
  }

  /** Asks a daemon to terminate, as Kubernetes does, and waits until it has. */
  void stop(String daemon) {
    Process process = daemons.get(daemon);
    process.destroy();
    process.onExit().orTimeout(10, TimeUnit.SECONDS).join();
  }
}
