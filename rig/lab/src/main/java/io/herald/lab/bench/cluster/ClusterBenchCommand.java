package io.herald.lab.bench.cluster;

import io.herald.lab.ClusterApi;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.Report;
import io.herald.lab.bench.cluster.Outages.CutOff;
import io.herald.lab.network.LabException;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench cluster}. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures the load balancer of any cluster that announces addresses by ARP, Herald or another,"
          + " through the Kubernetes API and as a client on the nodes' LAN. Run it as root on a"
          + " machine with an address in the nodes' network. The load balancer is installed and has"
          + " a pool with enough free addresses.",
      "",
      "It works in a namespace of its own, load-balancer-bench, and removes it at the end. It"
          + " restarts the speakers.",
      "",
      "The commands that cut a node off and kill a speaker are yours; what needs one that is missing"
          + " is left out. They run in a shell with the node's name in $$NODE and its address in"
          + " $$NODE_IP. On bin/cluster:",
      "",
      "  bin/cluster shell client -- bin/bench cluster \\",
      "    --cut 'bin/cluster cut --silent $$NODE' --restore 'bin/cluster restore $$NODE' \\",
      "    --kill 'bin/cluster kill-speaker $$NODE'"
    })
public final class ClusterBenchCommand implements Callable<Integer> {
  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "the cluster, with an administrator's rights (default: as for kubectl)")
  private @Nullable Path kubeconfig;

  @Option(
      names = "--speakers",
      paramLabel = "NAMESPACE/NAME",
      description =
          "the DaemonSet that announces (default: the only one whose name ends in 'speaker')")
  private @Nullable String speakers;

  @Option(
      names = "--cut",
      paramLabel = "COMMAND",
      description = "cuts a node off from the LAN; needs --restore")
  private @Nullable String cut;

  @Option(names = "--restore", paramLabel = "COMMAND", description = "ends what --cut did")
  private @Nullable String restore;

  @Option(names = "--kill", paramLabel = "COMMAND", description = "kills a node's speaker")
  private @Nullable String kill;

  @Option(
      names = "--services",
      paramLabel = "N",
      defaultValue = "10",
      description = "how many Services, one after the other (default: ${DEFAULT-VALUE})")
  private int services;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "how often each outage is measured (default: ${DEFAULT-VALUE})")
  private int runs;

  @Option(
      names = "--addresses",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "how many Services at once in the end; 0 leaves it out (default: ${DEFAULT-VALUE})")
  private int addresses;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      defaultValue = "15",
      description =
          "how long everything is left alone before each outage (default: ${DEFAULT-VALUE})")
  private int settle;

  @Option(
      names = "--watch",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "how long memory and processor time are watched at a time (default: ${DEFAULT-VALUE})")
  private int watch;

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      defaultValue = "nginx:1.28",
      description = "a web server on port 80 (default: ${DEFAULT-VALUE})")
  private String image = "";

  @Override
  public Integer call() throws Exception {
    if (services < 0 || runs < 0 || addresses < 0 || settle < 0 || watch < 1) {
      throw new LabException(
          "--services, --runs, --addresses and --settle: must not be negative; --watch: at least 1");
    }
    if ((cut == null) != (restore == null)) {
      throw new LabException("--cut and --restore: give both or none");
    }
    var machine = Machine.now();
    try (var api = ClusterApi.open(Optional.ofNullable(kubeconfig));
        var nodes = NodesOnLan.join(api, Report.folder().resolve("logs"))) {
      var balancer = LoadBalancer.find(api, speakers);
      balancer.awaitReady();
      try (var bench = new Workbench(api, image)) {
        var results = measure(balancer, bench, nodes);
        System.out.println(Report.of("cluster", machine, results.markdown(), results).write());
      }
    }
    return 0;
  }

  private ClusterResults measure(LoadBalancer balancer, Workbench bench, NodesOnLan nodes)
      throws Exception {
    var toAddress = new ArrayList<Double>();
    var toAnswer = new ArrayList<Double>();
    for (int i = 1; i <= services; i++) {
      one("service-" + i, bench, nodes, toAddress, toAnswer);
    }
    for (int i = 1; i <= services; i++) {
      bench.delete("service-" + i);
    }
    var outages = new Outages(balancer, bench, nodes, Duration.ofSeconds(settle));
    var cutting = command("--cut", cut);
    var restoring = command("--restore", restore);
    var killing = command("--kill", kill);
    var cutOff =
        repeat(
            cutting,
            () -> outages.nodeCutOff(cutting.get(), restoring.get()),
            ClusterBenchCommand::cutOff);
    var killed =
        repeat(killing, () -> outages.speakerKilled(killing.get()), ClusterBenchCommand::outage);
    var restarted = repeat(Optional.of(balancer), outages::restart, ClusterBenchCommand::outage);
    say("memory and processor time");
    var window = Duration.ofSeconds(watch);
    var idle = Usage.watch(balancer, window);
    ManyAddresses.Coming coming = null;
    ManyAddresses.Moved moved = null;
    Usage busy = null;
    if (addresses > 0) {
      say(addresses + " Services at once");
      var many = new ManyAddresses(bench, nodes);
      coming = many.come(addresses);
      busy = Usage.watch(balancer, window);
      moved = cutting.isEmpty() ? null : many.loseNode(cutting.get(), restoring.get());
    }
    return new ClusterResults(
        balancer.images(),
        toAddress,
        toAnswer,
        cutOff.stream().map(CutOff::address).toList(),
        cutOff.stream().map(CutOff::service).toList(),
        killed,
        restarted,
        idle,
        coming,
        moved,
        busy);
  }

  private static void one(
      String name, Workbench bench, NodesOnLan nodes, List<Double> toAddress, List<Double> toAnswer)
      throws Exception {
    try (var given = bench.watch()) {
      long begun = System.nanoTime();
      bench.service(name);
      var grant = given.await(List.of(name), Workbench.WAIT_TIMEOUT).values().iterator().next();
      var probe = nodes.client().start(ProbeSpec.tcp(grant.address(), 80));
      long answered =
          probe
              .awaitAnswer(begun, Workbench.WAIT_TIMEOUT)
              .orElseThrow(() -> new LabException(name + ": no page from " + grant.address()));
      probe.stop();
      toAddress.add((grant.at() - begun) / 1e6);
      toAnswer.add((answered - begun) / 1e6);
      say("%s: %s after %.0f ms".formatted(name, grant.address(), (answered - begun) / 1e6));
    }
  }

  private static Optional<UserCommand> command(String option, @Nullable String text) {
    return Optional.ofNullable(text).map(given -> new UserCommand(option, given));
  }

  private <T> List<T> repeat(Optional<?> possible, Supplier<T> event, Function<T, String> told) {
    var results = new ArrayList<T>();
    for (int run = 0; run < runs && possible.isPresent(); run++) {
      var result = event.get();
      say(told.apply(result));
      results.add(result);
    }
    return results;
  }

  private static String outage(ProbeResult seen) {
    return "outage: %.0f ms, %d of %d lost"
        .formatted(seen.longestGapMillis(), seen.lost(), seen.sent());
  }

  private static String cutOff(CutOff seen) {
    return "%s; with pods on every node %d of %d, the last after %.1f s"
        .formatted(
            outage(seen.address()),
            seen.service().failed(),
            seen.service().requests(),
            seen.service().lastFailedMillis() / 1000);
  }

  private static void say(String text) {
    System.err.println(text);
  }
}
