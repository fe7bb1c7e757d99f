package io.herald.lab.router;

import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The command lines that start Debian's FRR in its own folder, so that many instances can run on
 * one machine.
 */
public final class Frr {
  private static final Path PROGRAMS = Path.of("/usr/lib/frr");
  private static final String USER = "frr";

  /** Detects the loss of a neighbor within 300 ms. */
  private static final String FAST =
      """
      bfd
       profile fast
        detect-multiplier 3
        receive-interval 100
        transmit-interval 100
      """;

  private Frr() {}

  /**
   * The FRR of a node, which opens connections but does not accept any.
   *
   * @param folder the folder for its sockets and files, which is created if necessary
   * @return the command lines of its daemons by name, in start order
   */
  public static Map<String, List<String>> ofNode(Path folder) {
    return in(folder, "", "-p", "0");
  }

  /**
   * The FRR of a router.
   *
   * @param configuration the configuration of bgpd
   */
  public static Map<String, List<String>> ofRouter(Path folder, String configuration) {
    return in(folder, configuration);
  }

  /**
   * Runs one command in a host's bgpd.
   *
   * @param folder the folder in which bgpd was started
   * @return the command's output
   */
  public static String ask(Host host, Path folder, String command) {
    return host.namespace()
        .run(
            "vtysh",
            "--vty_socket",
            folder.toString(),
            "--config_dir",
            folder.toString(),
            "-d",
            "bgpd",
            "-c",
            command)
        .orThrow("vtysh");
  }

  private static Map<String, List<String>> in(Path folder, String bgp, String... options) {
    if (!Files.isExecutable(PROGRAMS.resolve("bgpd"))) {
      throw new LabException("FRR is not installed: apt-get install frr");
    }
    try {
      Files.createDirectories(folder);
      // The daemons drop root privileges.
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.setOwner(folder, user(folder));
      write(folder.resolve("zebra.conf"), "");
      write(folder.resolve("bfdd.conf"), bgp.isEmpty() ? "" : FAST);
      write(folder.resolve("bgpd.conf"), bgp);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make FRR's folder " + folder, e);
    }
    var commands = new LinkedHashMap<String, List<String>>();
    commands.put("zebra", command(folder, "zebra"));
    commands.put(
        "bfdd", command(folder, "bfdd", "--bfdctl", folder.resolve("bfdd.sock").toString()));
    commands.put("bgpd", command(folder, "bgpd", options));
    return commands;
  }

  private static void write(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setOwner(file, user(file));
  }

  private static UserPrincipal user(Path file) throws IOException {
    return file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER);
  }

  private static List<String> command(Path folder, String daemon, String... options) {
    var command =
        new ArrayList<>(
            List.of(
                PROGRAMS.resolve(daemon).toString(),
                "-z",
                folder.resolve("zserv.api").toString(),
                "--vty_socket",
                folder.toString(),
                "-i",
                folder.resolve(daemon + ".pid").toString(),
                "-f",
                folder.resolve(daemon + ".conf").toString(),
                "-u",
                USER,
                "-g",
                USER,
                "-P",
                "0"));
    command.addAll(List.of(options));
    return command;
  }
}
