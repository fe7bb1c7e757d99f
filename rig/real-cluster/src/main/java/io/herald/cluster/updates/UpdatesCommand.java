package io.herald.cluster.updates;

import io.herald.cluster.ClusterOptions;
import io.herald.cluster.RealCluster;
import io.herald.lab.Checkout;
import io.herald.lab.bench.Machine;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.Report;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench updates}. */
@Command(
    name = "bench updates",
    mixinStandardHelpOptions = true,
    description = {
      "Holds 200 connections open on a real Kubernetes while the speakers are replaced, crash or"
          + " hang, and counts what these and new connections notice. For comparison 50 more go to"
          + " a node port, past the load balancer.",
      "",
      "It takes some ten minutes. Leaves a page as target/bench/updates.md, and the logs beside it."
    })
public final class UpdatesCommand implements Callable<Integer> {
  private static final String NAME = "updates";
  private static final int PER_ADDRESS = 50;
  private static final int REQUEST_MILLIS = 100;
  private static final int QUESTION_MILLIS = 20;

  /**
   * Longer than stand-ins keep answering after a speaker is back, so that a late move is detected.
   */
  private static final Duration AFTERMATH = Duration.ofSeconds(20);

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "CASE",
      description = "some of ${COMPLETION-CANDIDATES} (default: all)")
  private Set<Interruption> only = EnumSet.allOf(Interruption.class);

  /** What the clients observed during one interruption. */
  record Noticed(
      Interruption interruption,
      int held,
      long cut,
      int requests,
      int failed,
      long longestMillis,
      long directMillis,
      long unansweredMillis,
      int moves) {}

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new UpdatesCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    var machine = Machine.now();
    var all = new ArrayList<Noticed>();
    var image = Checkout.file("image/target/herald-image.tar");
    try (var cluster = RealCluster.start(ClusterOptions.usual().withImages(List.of(image)))) {
      cluster.installHerald();
      EchoServices.start(cluster);
      for (var interruption : EnumSet.copyOf(only)) {
        System.err.println("the speakers " + interruption.text());
        all.add(measure(cluster, interruption));
        Report.of(NAME, machine, table(all), all).write();
      }
      cluster.keepLogs(Files.createDirectories(Report.folder().resolve(NAME + "-logs")));
    }
    System.out.println(Report.of(NAME, machine, table(all), all).write());
    return 0;
  }

  private static Noticed measure(RealCluster cluster, Interruption interruption) {
    interruption.prepare(cluster);
    EchoServices.await(cluster);
    var host = cluster.clientHost();
    var balanced = Conversations.open(host, EchoServices.balanced(), PER_ADDRESS);
    var direct = Conversations.open(host, List.of(EchoServices.direct(cluster)), PER_ADDRESS);
    long since = System.nanoTime();
    var requests =
        probes(cluster, to -> ProbeSpec.tcp(to, EchoServices.WEB_PORT).every(REQUEST_MILLIS));
    var questions = probes(cluster, to -> ProbeSpec.neighbor(to).every(QUESTION_MILLIS));

    interruption.happen(cluster, EchoServices.ADDRESSES.get(0));
    Sleep.during(AFTERMATH);

    var pages = requests.stream().map(RunningProbe::stop).toList();
    var answers = questions.stream().map(RunningProbe::stop).toList();
    var held = balanced.end();
    return new Noticed(
        interruption,
        held.held(),
        held.cut(),
        pages.stream().mapToInt(ProbeResult::sent).sum(),
        pages.stream().mapToInt(ProbeResult::lost).sum(),
        held.longest().toMillis(),
        direct.end().longest().toMillis(),
        Math.round(answers.stream().mapToDouble(ProbeResult::longestGapMillis).max().orElseThrow()),
        EchoServices.ADDRESSES.stream()
            .map(address -> cluster.client().answers(address, since))
            .mapToInt(AnswerReport::moves)
            .sum());
  }

  private static List<RunningProbe> probes(RealCluster cluster, Function<String, ProbeSpec> spec) {
    return EchoServices.ADDRESSES.stream().map(spec).map(cluster.client()::start).toList();
  }

  private static String table(List<Noticed> all) {
    var table =
        new MarkdownTable(
            "the speakers",
            "connections cut",
            "new ones failed",
            "longest answer, ms",
            "without a load balancer, ms",
            "no answer to ARP or NDP, ms",
            "moves");
    for (var each : all) {
      table.row(
          each.interruption().text(),
          each.cut() + " of " + each.held(),
          String.format(Locale.ROOT, "%,d of %,d", each.failed(), each.requests()),
          each.longestMillis(),
          each.directMillis(),
          each.unansweredMillis(),
          each.moves());
    }
    return table.toString();
  }
}
