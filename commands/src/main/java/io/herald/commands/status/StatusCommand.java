package io.herald.commands.status;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.cli.Terminal;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.move.Rebalancer;
import io.herald.commands.report.ApiRecordsOutput;
import io.herald.commands.report.DynamicPoolRows;
import io.herald.commands.report.FixAdvice;
import io.herald.commands.report.ProblemOutput;
import io.herald.commands.report.StrictOption;
import io.herald.commands.report.TakeoverNotes;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Problem;
import io.herald.model.state.AllocatorSection;
import io.herald.model.state.FailedNode;
import io.herald.runtime.RuntimeKind;
import io.herald.view.ClusterProblems;
import io.herald.view.DepartingNodes;
import io.herald.view.ReportedChecks;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerUpdate;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code herald status}: shows the state of speakers and pools. */
@Command(
    name = "status",
    description = {
      "Shows every node with its speaker and the number of addresses that it announces, the"
          + " allocator, how full the pools are, and what is wrong.",
      "",
      "It asks the speakers through the API server, so you need the permission to get pods/proxy."
    },
    exitCodeList = {
      "0:nothing is wrong; there may be warnings",
      "1:there is an error or something is degraded; with --strict, there is any problem",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class StatusCommand extends ClusterSubcommand {

  @Mixin private Output output = new Output();
  @Mixin private StrictOption strictOption = new StrictOption();

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Speakers speakers = client.speakersAndNodes();
    SpeakerStatuses statuses = speakers.statuses();
    List<Problem> problems = new ArrayList<>();
    client.refusedPods(speakers, progress::note).ifPresent(problems::add);
    Optional<String> update =
        new SpeakerUpdate(speakers).note().filter(unused -> problems.isEmpty());
    problems.addAll(ClusterProblems.of(speakers));
    if (!problems.isEmpty()) {
      problems.replaceAll(FixAdvice.read(client)::adapt);
    }
    List<String> notes = new ArrayList<>(cordonNotes(speakers));
    if (speakers.allocator().isEmpty() && !speakers.answering().isEmpty()) {
      notes.add(
          "Note: no allocator has answered, so the pools and the pending Services are unknown.");
    }
    update.or(() -> rebalanceHint(client, progress, speakers)).ifPresent(notes::add);
    List<Map<String, Object>> nodes =
        (output.isTable() ? speakers.expected() : speakers.all())
            .stream().map(view -> node(view, speakers, statuses.status(view), problems)).toList();
    List<Map<String, Object>> pools =
        speakers.allocation().pools().stream().map(StatusCommand::pool).toList();
    List<Map<String, Object>> retiring =
        DepartingNodes.draining(speakers).stream().map(StatusCommand::retiring).toList();
    List<String> takeovers = TakeoverNotes.summary(speakers);
    ReportedChecks checks = new ReportedChecks(speakers);
    DynamicPoolRows network = new DynamicPoolRows(speakers.allocation());
    ApiRecordsOutput apiRecords = ApiRecordsOutput.read(client, progress, statuses);
    if (output.isTable()) {
      printLine(summary(client.namespace(), speakers, statuses));
      takeovers.forEach(this::printLine);
      List.of(nodes, pools, network.leases(), network.prefixes(), retiring)
          .forEach(rows -> Output.section(out(), rows));
      if (!problems.isEmpty()) {
        out().println();
        ProblemOutput.print(out(), problems);
      }
      apiRecords.print(out());
      Stream.concat(checks.note().stream(), notes.stream())
          .forEach(note -> out().printf("%n%s%n", Terminal.line(note)));
    } else {
      Map<String, Object> document =
          Output.row(
              "namespace",
              client.namespace(),
              "allocator",
              speakers.allocator().map(SpeakerView::node).orElse(""),
              "addresses",
              speakers.plan().assignments().size(),
              "nodes",
              nodes,
              "nodesWithoutPod",
              nodesWithoutPod(speakers),
              "pools",
              pools,
              "leases",
              network.leases(),
              "prefixes",
              network.prefixes(),
              "retiring",
              retiring,
              "cordoned",
              speakers.allocation().cordoned(),
              "failedNodes",
              speakers.failedNodes().values().stream().map(StatusCommand::failedNode).toList(),
              "forwardingUnknown",
              checks.unknown(),
              "problems",
              problems.stream().map(ProblemOutput::row).toList(),
              "takeovers",
              takeovers,
              "notes",
              notes);
      if (statuses.isAllUnknown()) {
        document.remove("addresses");
      }
      output.print(out(), apiRecords.addTo(document));
    }
    return strictOption.exitStatus(problems, Problem.Severity.DEGRADED);
  }

  /** Returns the nodes that have a row in the table, but no entry in the field {@code nodes}. */
  private static List<String> nodesWithoutPod(Speakers speakers) {
    return speakers.expected().stream()
        .map(SpeakerView::node)
        .filter(node -> speakers.on(node).isEmpty())
        .toList();
  }

  private static List<String> cordonNotes(Speakers speakers) {
    return speakers.answering().stream()
        .filter(view -> speakers.allocation().cordoned().contains(view.node()))
        .map(
            view ->
                view.announced().isEmpty()
                    ? "Note: %s is cordoned.".formatted(view.node())
                    : "Note: %s is cordoned, and still announces %s. The Services' events say why."
                        .formatted(view.node(), count(view.announced().size(), "address")))
        .toList();
  }

  /**
   * Returns a note that suggests {@code rebalance} if the addresses are distributed very unevenly.
   * It asks the allocator only if the nodes' address counts look uneven, because the allocator has
   * to compute the placement of all addresses to answer.
   */
  private static Optional<String> rebalanceHint(
      HeraldClient client, ProgressLine progress, Speakers speakers) {
    Plan plan = speakers.plan();
    return Rebalancer.looksUneven(
            plan, speakers.answering().stream().map(SpeakerView::node).toList())
        ? client
            .allocator(speakers, progress::note)
            .reportedPlacement("")
            .flatMap(
                placement -> Rebalancer.hint(plan, Rebalancer.bestRanked(placement.byAddress())))
        : Optional.empty();
  }

  private static String summary(String namespace, Speakers speakers, SpeakerStatuses statuses) {
    String pods = count(speakers.all().size(), "speaker") + " in namespace " + namespace;
    if (statuses.isAllUnknown()) {
      return pods + "; none can be reached, so the addresses and the allocator are unknown";
    }
    String allocator =
        speakers
            .allocator()
            .map(
                view ->
                    view.node()
                        + (view.allocates() ? " allocates" : " plans, and waits for the Lease"))
            .orElse(
                statuses.lacksAllocator() ? "no speaker allocates" : "the allocator is unknown");
    return "%s, %s; %s"
        .formatted(pods, count(speakers.plan().assignments().size(), "address"), allocator);
  }

  private Map<String, Object> node(
      SpeakerView view, Speakers speakers, SpeakerStatuses.Status status, List<Problem> problems) {
    Map<String, Object> row =
        Output.row(
            "node", view.node(),
            "speaker", status.label(),
            "version", speakers.version(view),
            "addresses", view.announced().size() + view.routes().size(),
            "problems",
                problems.stream().filter(problem -> view.node().equals(problem.subject())).count());
    if (!output.isTable()) {
      view.runtime().ifPresent(kind -> row.put("runtime", kind.toString()));
    } else if (view.runtime().equals(Optional.of(RuntimeKind.NATIVE))) {
      row.put("version", speakers.version(view).replaceFirst("(-native)?$", " (native)"));
    }
    if (status == SpeakerStatuses.Status.UNKNOWN) {
      // The speaker cannot be reached, so its number of addresses is unknown. Say so in the table,
      // but omit the field from JSON and YAML, where scripts expect a number.
      row.compute("addresses", (name, number) -> output.isTable() ? status.label() : null);
    }
    return row;
  }

  private static Map<String, Object> failedNode(FailedNode failed) {
    return Output.row(
        "node", failed.node(),
        "check", failed.check(),
        "families", failed.families(),
        "message", failed.message(),
        "fix", failed.fix());
  }

  private static Map<String, Object> retiring(DepartingNodes.DrainingNode draining) {
    return Output.row(
        "retiringNode", draining.node(),
        "addresses", draining.addresses(),
        "newClientsGoTo", String.join(", ", draining.successors()));
  }

  private static Map<String, Object> pool(AllocatorSection.PoolEntry pool) {
    return Output.row(
        "pool", pool.pool(),
        "ipv4InUse", pool.assignedIPv4(),
        "ipv4Free", pool.availableIPv4(),
        "ipv6InUse", pool.assignedIPv6(),
        "ipv6Free", pool.availableIPv6());
  }
}
