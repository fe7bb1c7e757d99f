package io.herald.lab.cli;

import io.herald.lab.HostNames;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Observer;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bin/lab watch} and {@code bin/cluster watch}. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    description = {
      "Tells what the users of a Service lose while something happens: the client sends a new"
          + " request every 20 ms and waits a second for its answer.",
      "",
      "  watch 192.168.1.210 power-off k8s-node"
    })
public final class WatchCommand implements Callable<Integer> {
  private static final Duration BEFORE = Duration.ofSeconds(3);
  private static final double INTERVAL_MILLIS = 20;

  /** A placeholder. Only ARP and NDP probes use the observer. */
  private static final Observer NOBODY = new Observer("00:00:00:00:00:00", "0.0.0.0", "::");

  @Mixin private RunningLab lab = new RunningLab();

  @Option(
      names = "--port",
      defaultValue = "80",
      description = "the Service's port (default: ${DEFAULT-VALUE})")
  private int port;

  @Option(
      names = "--seconds",
      defaultValue = "60",
      description = "how long to go on afterwards (default: ${DEFAULT-VALUE})")
  private int seconds;

  @Parameters(index = "0", paramLabel = "ADDRESS", description = "the Service's address")
  private String address = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "SUBCOMMAND",
      description = "what to do after 3 s: a subcommand of this program, with its NODE")
  private List<String> event = List.of();

  @Override
  public Integer call() throws IOException {
    if (port < 1 || port > 65_535 || seconds < 1) {
      throw new LabException("--port: 1 to 65535; --seconds: at least 1");
    }
    var prefix =
        ControlServer.JSON.readValue(lab.order("inside", HostNames.CLIENT), String[].class);
    try (var client =
        Client.start(command -> join(prefix, command), Lan.INTERFACE, NOBODY, lab.folder())) {
      var probe = client.start(ProbeSpec.tcp(address, port).every(INTERVAL_MILLIS));
      LockSupport.parkNanos(BEFORE.toNanos());
      long since = System.nanoTime();
      if (!event.isEmpty()) {
        System.out.println(lab.order(event.toArray(String[]::new)));
      }
      LockSupport.parkNanos(since + Duration.ofSeconds(seconds).toNanos() - System.nanoTime());
      System.out.println(text(probe.stop(), since));
    }
    return 0;
  }

  private static List<String> join(String[] prefix, List<String> command) {
    var line = new ArrayList<>(List.of(prefix));
    line.addAll(command);
    return line;
  }

  private static String text(ProbeResult seen, long since) {
    var failed = "%d of %d requests failed".formatted(seen.lost(), seen.sent());
    return seen.lost() == 0
        ? failed
        : failed
            + String.format(
                Locale.ROOT, ", the last of them after %.1f s", (seen.lastLost() - since) / 1e9);
  }
}
