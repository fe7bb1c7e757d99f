package io.herald.commands;

import io.herald.commands.operator.DepartingNodes;
import io.herald.commands.operator.FailedNode;
import io.herald.commands.operator.HeraldClient;
import io.herald.commands.operator.SpeakerView;
import io.herald.commands.operator.Speakers;
import io.herald.kubernetes.access.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  int run(HeraldClient client, Progress progress) throws IOException {
    Speakers speakers = client.speakers();
    Map<String, FailedNode> failed = speakers.failedNodes();
    List<Map<String, Object>> nodes =
        speakers.all().stream().map(view -> node(view, failed.containsKey(view.node()))).toList();
    List<Map<String, Object>> pools =
        speakers.allocation().objects("pools").stream().map(StatusCommand::pool).toList();
    List<Map<String, Object>> retiring =
        DepartingNodes.retiring(speakers).stream().map(StatusCommand::retiring).toList();
    List<Map<String, Object>> problems = problems(speakers);
    String allocator = speakers.allocator().map(SpeakerView::node).orElse("");
    int addresses = speakers.plan().assignments().size();
    if (!output.isTable()) {
      output.print(
          out(),
          Output.row(
              "namespace", client.namespace(),
              "allocator", allocator,
              "addresses", addresses,
              "nodes", nodes,
              "pools", pools,
              "retiring", retiring,
              "failedNodes", failed.values().stream().map(StatusCommand::failedNode).toList(),
              "problems", problems));
    } else {
      printLine(
          "%s in namespace %s, %s; %s"
              .formatted(
                  count(speakers.all().size(), "speaker"),
                  client.namespace(),
                  count(addresses, "address"),
                  allocator.isEmpty() ? "no speaker allocates" : allocator + " allocates"));
      List.of(nodes, pools, retiring, problems).forEach(rows -> Output.section(out(), rows));
    }
    return problems.isEmpty() ? SUCCESS : PROBLEMS;
  }

  private static Map<String, Object> node(SpeakerView view, boolean failsCheck) {
    return Output.row(
        "node",
        view.node(),
        "speaker",
        view.answers() ? view.pod().ready() ? "ready" : "not ready" : "silent",
        "version",
        view.version(),
        "addresses",
        view.announced().size() + view.routes().size(),
        "problems",
        view.state().objects("wire").size() + (view.answers() ? 0 : 1) + (failsCheck ? 1 : 0));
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

  private static List<Map<String, Object>> problems(Speakers speakers) {
    List<Map<String, Object>> problems = new ArrayList<>();
    if (speakers.all().isEmpty()) {
      problems.add(problem("cluster", "no speaker is running: install Herald"));
    } else if (speakers.allocator().isEmpty()) {
      problems.add(problem("cluster", "no speaker allocates: new Services get no address"));
    }
    speakers.failedNodes().forEach((node, failed) -> problems.add(problem(node, failed.line())));
    for (SpeakerView view : speakers.all()) {
      if (!view.answers()) {
        problems.add(problem(view.node(), "its speaker does not answer: " + view.error()));
      }
      for (Tree one : view.state().objects("wire")) {
        problems.add(problem(view.node(), one.text("message") + "; " + one.text("fix")));
      }
    }
    DepartingNodes.describeStandIns(speakers)
        .forEach((node, text) -> problems.add(problem(node, text)));
    speakers.deadNodes().forEach((node, text) -> problems.add(problem(node, text)));
    Tree allocator = speakers.allocation();
    for (Tree one : allocator.objects("problems")) {
      String field = one.text("field").isEmpty() ? "" : one.text("field") + ": ";
      problems.add(
          problem(one.text("object"), field + one.text("message") + "; " + one.text("fix")));
    }
    for (Tree one : allocator.objects("unassigned")) {
      problems.add(problem("Service " + one.text("service"), "no address: " + one.text("reason")));
    }
    for (Tree one : allocator.objects("unannounced")) {
      problems.add(problem(one.text("address"), one.text("reason")));
    }
    return problems;
  }

  private static Map<String, Object> problem(String about, String text) {
    return Output.row("about", about, "problem", text);
  }
}
