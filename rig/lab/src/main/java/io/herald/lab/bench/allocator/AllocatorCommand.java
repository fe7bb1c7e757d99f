package io.herald.lab.bench.allocator;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.ApiServerOptions;
import io.herald.lab.bench.Benchmark;
import io.herald.lab.bench.Report;
import io.herald.lab.bench.ReportPage;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench allocator}. */
@Command(
    name = "allocator",
    mixinStandardHelpOptions = true,
    description =
        "Thousands of Services from a cold start, two restarts, and a steady stream of changes:"
            + " times, requests to the API server for each Service, memory. One speaker and the"
            + " lab's API server on the loopback interface; no frame is sent.")
public final class AllocatorCommand extends Benchmark {
  private static final int MAX_SERVICES = 50_000;

  @Option(
      names = "--services",
      paramLabel = "N",
      defaultValue = "10000",
      description = "how many Services (default: ${DEFAULT-VALUE})")
  private int services;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "100",
      description = "changes per second (default: ${DEFAULT-VALUE})")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "how long the changes go on (default: ${DEFAULT-VALUE})")
  private int seconds;

  @Option(
      names = "--foreign-kib",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "annotations of other tools on each Service and each Node, in KiB (default:"
              + " ${DEFAULT-VALUE})")
  private int foreignKib;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "1",
      description = "how many Nodes there are; one has a speaker (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Override
  protected ReportPage measure() throws IOException {
    if (services < 100 || services > MAX_SERVICES) {
      throw new LabException("--services: must be from 100 to " + MAX_SERVICES);
    }
    if (rate < 1 || rate > 1000 || seconds < 1 || seconds > 3600) {
      throw new LabException("--rate: 1 to 1000; --seconds: 1 to 3600");
    }
    if (foreignKib < 0 || foreignKib > 256 || nodes < 1 || nodes > 5000) {
      throw new LabException("--foreign-kib: 0 to 256, as the API allows; --nodes: 1 to 5000");
    }
    var folder = Files.createDirectories(Report.folder().resolve("allocator"));
    try (var api = ApiServer.start(ApiServerOptions.local(folder))) {
      var population = new Population(api, "x".repeat(foreignKib << 10), nodes);
      var phases =
          new AllocatorBench(api, folder, population)
              .run(services, rate, Duration.ofSeconds(seconds));
      return new AllocatorPage(phases);
    }
  }
}
