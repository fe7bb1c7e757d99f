package io.herald.cluster.spread;

import io.herald.cluster.BenchOptions;
import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ProxyMode;
import io.herald.cluster.RealCluster;
import io.herald.lab.ClusterApi;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.LocalTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bin/bench spread}. */
@Command(
    name = "bench spread",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Compares Services that have the annotation herald.io/spread with the same Services without it,"
          + " on a real Kubernetes of three nodes, for both traffic policies and IP families.",
      "",
      "It takes about 17 minutes, and writes target/bench/spread-MODE.md with the logs beside it."
          + " The exit status is 0 if every case was measured and met its goal, and otherwise 1."
    })
public final class SpreadCommand implements Callable<Integer> {
  /** The cases, in the order in which they run. */
  enum Case {
    RATE,
    SHARES,
    LARGE_PACKETS,
    CPU,
    AFFINITY,
    ANNOTATE,
    MOVE,
    DRAIN,
    SCALE,
    UPDATE,
    BGP,
    ROLLOUT,
    KILL,
    FLUSH,
    POWER_ANNOUNCER,
    POWER_OTHER,
    FIXED_NEIGHBOR,
    GATEWAY,
    MANY,
    RULES,
    NODE_RULES;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "CASE",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Case> only = EnumSet.allOf(Case.class);

  @Option(
      names = "--proxy-mode",
      paramLabel = "MODE",
      description = "kube-proxy's mode, iptables or nftables (default: ${DEFAULT-VALUE})")
  private ProxyMode mode = ProxyMode.iptables;

  @Option(
      names = "--services",
      defaultValue = "1000",
      description =
          "the number of Services in the cases many and rules (default: ${DEFAULT-VALUE})")
  private int services;

  @Mixin private BenchOptions bench = new BenchOptions();

  private final Machine machine = Machine.now();
  private final Results results = Results.empty();

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new SpreadCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (mode == ProxyMode.ipvs) {
      throw new LabException("--proxy-mode: spreading does not work with ipvs");
    }
    if (services < 1 || services > ManyServicesCase.MAX_SERVICES) {
      throw new LabException("--services: must be from 1 to " + ManyServicesCase.MAX_SERVICES);
    }
    bench.validate();
    boolean bgp = only.contains(Case.BGP);
    var image = bench.image();
    progress("starting a cluster");
    try (var cluster =
            RealCluster.start(
                new ClusterOptions(
                    3, mode, bgp ? List.of(image, BgpCase.FRR_IMAGE) : List.of(image), ""));
        var api = ClusterApi.open(Optional.of(cluster.controlPlane().kubeconfig()))) {
      bench.install(cluster, bgp ? "overlays/bgp-spread" : "overlays/spread");
      cluster.allowVirtualMacs();
      var workload = new Workload(cluster, api);
      workload.create(Target.ON_LAN);
      runAll(workload, new FarClients(cluster));
      cluster.keepLogs(Files.createDirectories(Report.folder().resolve(name() + "-logs")));
    }
    System.out.println(write());
    return results.passed() ? 0 : 1;
  }

  private void runAll(Workload workload, FarClients far) {
    var cases = only.stream().sorted().toList();
    var nodes = workload.cluster().nodes();
    var changes = new ChangeCases(workload, results, nodes.get(0), nodes.get(1));
    for (int i = 0; i < cases.size(); i++) {
      try {
        changes.awaitBaseline();
        progress(cases.get(i).toString());
        run(cases.get(i), changes, far);
      } catch (LabException | CompletionException e) {
        // The cluster is in an unknown state, so later cases would only wait for their timeouts.
        results.errors().add(cases.subList(i, cases.size()) + ": " + e.getMessage());
        return;
      } finally {
        write();
      }
    }
  }

  private void run(Case selected, ChangeCases changes, FarClients far) {
    var workload = changes.workload();
    var traffic = new TrafficCases(workload, far, results);
    var cost = new PacketCost(workload, far, changes.announcer());
    var many = new ManyServicesCase(workload, cost, changes, results, services);
    switch (selected) {
      case RATE -> traffic.rate();
      case SHARES -> traffic.shares();
      case LARGE_PACKETS -> traffic.largePackets();
      case CPU -> cost.addTo(results);
      case AFFINITY -> traffic.affinity(changes.other());
      case ANNOTATE -> changes.annotate();
      case MOVE -> changes.move();
      case DRAIN -> changes.drain();
      case SCALE -> changes.scale();
      case UPDATE -> changes.updateApplication();
      case BGP -> new BgpCase(workload, changes).run();
      case ROLLOUT -> changes.rollOutSpeakers("the speakers are rolled out");
      case KILL -> changes.killSpeakers();
      case FLUSH -> repeat(changes, changes::flush);
      case POWER_ANNOUNCER ->
          repeat(
              changes,
              () -> changes.powerOff("the announcing node powers off", changes.announcer()));
      case POWER_OTHER ->
          repeat(changes, () -> changes.powerOff("another node powers off", changes.other()));
      case FIXED_NEIGHBOR -> new FixedNeighborCase(workload, changes).run();
      case GATEWAY -> new GatewayCase(workload, cost, changes, results, bench.rounds()).run();
      case MANY -> {
        many.compareCost();
        repeat(changes, many::powerOff);
      }
      case RULES -> many.compareServedRules();
      case NODE_RULES -> many.compareNodeRules();
    }
  }

  private void repeat(ChangeCases changes, Runnable failure) {
    failure.run();
    for (int round = 1; round < bench.rounds(); round++) {
      write();
      changes.awaitBaseline();
      failure.run();
    }
  }

  private String name() {
    return "spread-" + mode;
  }

  private String write() {
    return Report.of(name(), machine, results.page(), results).write();
  }

  private static void progress(String text) {
    System.err.printf("%tT  %s%n", LocalTime.now(), text);
  }
}
