package io.herald.lab.bench.bgp;

import io.herald.lab.Expectations;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.network.LabException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench bgp}. */
@Command(
    name = "bgp",
    mixinStandardHelpOptions = true,
    description =
        "How soon a router follows what happens in the cluster, what a restart and a power-off cost"
            + " the client, and how long many Services take to reach two routers.")
public final class BgpCommand extends Benchmark {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(120);

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "10",
      description = "how often each change is made (default: ${DEFAULT-VALUE})")
  private int rounds;

  @Option(
      names = "--services",
      paramLabel = "N",
      defaultValue = "1000",
      description = "how many Services the routers get in the end (default: ${DEFAULT-VALUE})")
  private int services;

  @Override
  protected ReportPage measure() {
    if (rounds < 1 || services < 1 || services > BgpBench.MAX_SERVICES) {
      throw new LabException(
          "--rounds and --services: must be from 1, at most "
              + BgpBench.MAX_SERVICES
              + " Services");
    }

    try (var routed = RoutedLab.start(LabOptions.defaults().withNodes(3))) {
      new Expectations(routed.lab(), WAIT_TIMEOUT).awaitMembers(3);
      return new BgpBench(routed, WAIT_TIMEOUT).run(rounds, services);
    }
  }
}
