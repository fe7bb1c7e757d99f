package io.herald.commands;

import io.herald.actors.state.FailedNode;
import io.herald.commands.operator.Attendance;
import io.herald.commands.operator.DepartingNodes;
import io.herald.commands.operator.HeraldClient;
import io.herald.commands.operator.ReportedChecks;
import io.herald.commands.operator.SpeakerView;
import io.herald.commands.operator.Speakers;
import io.herald.kubernetes.access.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
      OperatorCommand.OK,
      "1:something is wrong",
      OperatorCommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
final class StatusCommand extends OperatorCommand {

  @Mixin private Output output = new Output();

  @Override
  int run(HeraldClient client, ProgressLine progress) throws IOException {
    Speakers speakers = client.speakersAndNodes();
    Attendance attendance = speakers.attendance();
    List<Map<String, Object>> found = problems(speakers, attendance);
    List<Map<String, Object>> problems = new ArrayList<>(found);
    attendance
        .unknownFindings()
        .forEach(one -> problems.add(problem(one.about(), one.reason() + "; " + one.fix())));
    List<Map<String, Object>> nodes =
        speakers.all().stream()
            .map(view -> node(view, speakers, attendance.status(view), problems))
            .toList();
    List<Map<String, Object>> pools =
        speakers.allocation().objects("pools").stream().map(StatusCommand::pool).toList();
    List<Map<String, Object>> retiring =
        DepartingNodes.retiring(speakers).stream().map(StatusCommand::retiring).toList();
    ReportedChecks checks = new ReportedChecks(speakers);
    NetworkRows network = new NetworkRows(speakers.allocation());
    Recorded recorded = Recorded.read(client, progress, attendance);
    if (output.isTable()) {
      printLine(summary(client.namespace(), speakers, attendance));
      List.of(nodes, pools, network.leases(), network.prefixes(), retiring, problems)
          .forEach(rows -> Output.section(out(), rows));
      recorded.print(out());
      checks.note().ifPresent(note -> out().printf("%n%s%n", note));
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
              "pools",
              pools,
              "leases",
              network.leases(),
              "prefixes",
              network.prefixes(),
              "retiring",
              retiring,
              "failedNodes",
              speakers.failedNodes().values().stream().map(StatusCommand::failedNode).toList(),
              "forwardingUnknown",
              checks.unknown(),
              "problems",
              problems);
      if (attendance.isAllUnknown()) {
        document.remove("addresses");
      }
      output.print(out(), recorded.addTo(document));
    }
    if (!found.isEmpty()) {
      return PROBLEMS;
    }
    return attendance.unknown().isEmpty() ? SUCCESS : UNKNOWN;
  }

  private static String summary(String namespace, Speakers speakers, Attendance attendance) {
    String pods = count(speakers.all().size(), "speaker") + " in namespace " + namespace;
    if (attendance.isAllUnknown()) {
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
                attendance.lacksAllocator() ? "no speaker allocates" : "the allocator is unknown");
    return "%s, %s; %s"
        .formatted(pods, count(speakers.plan().assignments().size(), "address"), allocator);
  }

  private Map<String, Object> node(
      SpeakerView view,
      Speakers speakers,
      Attendance.Status status,
      List<Map<String, Object>> problems) {
    Map<String, Object> row =
        Output.row(
            "node", view.node(),
            "speaker", status.label(),
            "version", speakers.version(view),
            "addresses", view.announced().size() + view.routes().size(),
            "problems",
                problems.stream().filter(one -> view.node().equals(one.get("about"))).count());
    if (status == Attendance.Status.UNKNOWN) {
      // Scripts expect a number or nothing.
      row.compute("addresses", (name, number) -> output.isTable() ? status.label() : null);
    }
    return row;
  }

  private static Map<String, Object> failedNode(FailedNode one) {
    return Output.row(
        "node", one.node(),
        "check", one.check(),
        "families", one.families(),
        "message", one.message(),
        "fix", one.fix());
  }

  private static Map<String, Object> retiring(DepartingNodes.Retiring one) {
    return Output.row(
        "retiringNode", one.node(),
        "addresses", one.addresses(),
        "newClientsGoTo", String.join(", ", one.successors()));
  }

  private static Map<String, Object> pool(Tree pool) {
    return Output.row(
        "pool", pool.text("pool"),
        "ipv4InUse", pool.number("assignedIPv4"),
        "ipv4Free", pool.number("availableIPv4"),
        "ipv6InUse", pool.number("assignedIPv6"),
        "ipv6Free", pool.number("availableIPv6"));
  }

  private static List<Map<String, Object>> problems(Speakers speakers, Attendance attendance) {
    List<Map<String, Object>> problems = new ArrayList<>();
    if (speakers.all().isEmpty()) {
      problems.add(problem("cluster", "no speaker is running: install Herald"));
    } else if (attendance.lacksAllocator()) {
      problems.add(problem("cluster", "no speaker allocates: new Services get no address"));
    }
    Map<String, String> down = attendance.down();
    down.forEach((node, text) -> problems.add(problem(node, text + "; " + Attendance.CHECK_NODE)));
    speakers.failedNodes().values().stream()
        .filter(failed -> !down.containsKey(failed.node()))
        .forEach(failed -> problems.add(problem(failed.node(), failed.line())));
    Stream.concat(
            speakers.writeProblems().stream(), new ReportedChecks(speakers).kubeProxies().stream())
        .forEach(one -> problems.add(problem(one.about(), one.reason() + "; " + one.fix())));
    Map<String, String> away = DepartingNodes.describeStandIns(speakers);
    for (SpeakerView view : speakers.all()) {
      if (attendance.status(view) == Attendance.Status.SILENT) {
        away.merge(
            view.node(),
            "its speaker does not answer: " + view.error(),
            (standIns, silence) -> standIns + " (" + view.error() + ")");
      }
      for (var one : view.document().wire()) {
        problems.add(problem(view.node(), one.message() + "; " + one.fix()));
      }
    }
    away.forEach((node, text) -> problems.add(problem(node, text)));
    speakers.deadNodes().entrySet().stream()
        .filter(dead -> !down.containsKey(dead.getKey()))
        .forEach(dead -> problems.add(problem(dead.getKey(), dead.getValue())));
    Tree allocator = speakers.allocation();
    for (Tree one : allocator.objects("problems")) {
      String field = one.text("field").isEmpty() ? "" : one.text("field") + ": ";
      problems.add(
          problem(one.text("object"), field + one.text("message") + "; " + one.text("fix")));
    }
    for (Tree one : allocator.objects("unassigned")) {
      problems.add(problem("Service " + one.text("service"), "no address: " + one.text("reason")));
    }
    new NetworkRows(allocator)
        .problems()
        .forEach((address, text) -> problems.add(problem(address, text)));
    for (Tree one : allocator.objects("unannounced")) {
      problems.add(problem(one.text("address"), one.text("reason")));
    }
    return problems;
  }

  private static Map<String, Object> problem(String about, String text) {
    return Output.row("about", about, "problem", text);
  }
}
