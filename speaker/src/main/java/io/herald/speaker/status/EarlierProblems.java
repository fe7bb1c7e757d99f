package io.herald.speaker.status;

import io.herald.allocator.explain.AllocatorProblems;
import io.herald.bgp.node.RouterProblems;
import io.herald.kubernetes.access.Tree;
import io.herald.model.api.WriteProblem;
import io.herald.model.problem.Problem;
import io.herald.model.state.NetworkStateJson;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Derives the problems of a speaker before version 0.4.0 from the sections of its state. */
final class EarlierProblems {

  private EarlierProblems() {}

  static List<Problem> of(SpeakerView view) {
    String node = view.node();
    StateDocument state = view.document();
    List<Problem> all = new ArrayList<>(NodeProblems.ofInterfaces(node, state.wire()));
    all.addAll(NodeProblems.ofRules(node, state.rules(), state.rings(), state.spread().problem()));
    RouterProblems.routerFailed(node, view.state().at("bgp").text("problem")).ifPresent(all::add);
    for (Tree one : view.state().objects("apiWrites")) {
      all.add(
          WriteProblem.problem(one.flag("refused"), node, one.text("message"), one.text("fix")));
    }
    Tree allocator = view.state().at("allocator");
    for (Tree one : allocator.objects("problems")) {
      String message =
          (one.text("field").isEmpty() ? "" : one.text("field") + ": ") + one.text("message");
      all.add(
          Set.of("error", "refused").contains(one.text("severity"))
              ? Problem.error("InvalidConfiguration", one.text("object"), message, one.text("fix"))
              : Problem.warning(
                  "ConfigurationWarning", one.text("object"), message, one.text("fix")));
    }
    for (Tree one : allocator.objects("unassigned")) {
      all.add(
          Problem.error(
              "NoAddress",
              "Service " + one.text("service"),
              "no address: " + one.text("reason"),
              ""));
    }
    for (Tree one : allocator.objects("unannounced")) {
      all.add(Problem.error("NotAnnounced", one.text("address"), one.text("reason"), ""));
    }
    for (Tree pool : allocator.objects("pools")) {
      AllocatorProblems.ofLeases(NetworkStateJson.read(pool.at("network").json()))
          .forEach(all::add);
    }
    return Problem.summarize(all);
  }
}
