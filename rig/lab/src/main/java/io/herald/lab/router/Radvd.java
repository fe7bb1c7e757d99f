package io.herald.lab.router;

import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real radvd on a host of the LAN. It advertises prefixes, but no default route. */
public final class Radvd implements AutoCloseable {
  private final Path configuration;
  private final Daemon daemon;

  /** Prepares a daemon that keeps its files in an existing folder. */
  public Radvd(Host host, Path folder) {
    var name = "radvd-" + host.name();
    configuration = folder.resolve(name + ".conf");
    host.namespace().sysctl("ipv6/conf/all/forwarding", "1");
    var command =
        List.of(
            "radvd",
            "-n",
            "-m",
            "stderr",
            "-C",
            configuration.toString(),
            "-p",
            folder.resolve(name + ".pid").toString());
    daemon =
        new Daemon(
            name, host::namespace, command, Map.of(), folder.resolve("logs/" + name + ".log"));
  }

  /** Lets a host configure addresses from advertisements, even if it forwards. */
  public static void acceptOn(Host host) {
    host.namespace().sysctl("ipv6/conf/" + Lan.INTERFACE + "/accept_ra", "2");
  }

  /** Restarts the daemon. It says nothing about earlier prefixes, except the {@code withdrawn}. */
  public void advertise(String prefix, String... withdrawn) throws IOException {
    stop();
    var others =
        Stream.of(withdrawn)
            .map(old -> "prefix " + old + " { AdvPreferredLifetime 0; };")
            .collect(Collectors.joining(" "));
    Files.writeString(
        configuration,
        "interface %s { AdvSendAdvert on; AdvDefaultLifetime 0; prefix %s {}; %s };%n"
            .formatted(Lan.INTERFACE, prefix, others));
    daemon.start();
  }

  /** Kills the daemon, so that it sends no last advertisement. */
  public void stop() {
    if (daemon.alive()) {
      daemon.kill();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
