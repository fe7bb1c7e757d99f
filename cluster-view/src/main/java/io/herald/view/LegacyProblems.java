package io.herald.view;

import io.herald.allocator.explain.AllocatorProblems;
import io.herald.bgp.node.RouterProblems;
import io.herald.model.api.WriteProblem;
import io.herald.model.json.Records;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.state.AllocatorSection;
import io.herald.model.state.NetworkStateJson;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Derives the problems of a speaker that is older than version 0.4.0. Its {@code /state} has no
 * section {@code problems}, so they have to be collected from the other sections.
 */
final class LegacyProblems {

  private LegacyProblems() {}

  static List<Problem> of(SpeakerView view) {
    String node = view.node();
    StateDocument state = view.document();
    List<Problem> all = new ArrayList<>(NodeProblems.ofInterfaces(node, state.wire()));
    all.addAll(NodeProblems.ofRules(node, state.rules(), state.rings(), state.spreadProblem()));
    state
        .bgp()
        .flatMap(bgp -> RouterProblems.routerFailed(node, bgp.problem()))
        .ifPresent(all::add);
    for (var fault : state.apiWrites()) {
      all.add(WriteProblem.problem(fault.refused(), node, fault.message(), fault.fix()));
    }
    AllocatorSection allocator = state.allocator();
    for (var problem : allocator.problems()) {
      String message =
          (problem.field().isEmpty() ? "" : problem.field() + ": ") + problem.message();
      all.add(
          Set.of("error", "refused").contains(problem.severity())
              ? Problem.error(
                  ProblemCode.INVALID_CONFIGURATION, problem.object(), message, problem.fix())
              : Problem.warning(
                  ProblemCode.CONFIGURATION_WARNING, problem.object(), message, problem.fix()));
    }
    for (var entry : allocator.unassigned()) {
      all.add(
          Problem.error(
              ProblemCode.NO_ADDRESS,
              "Service " + entry.service(),
              "no address: " + entry.reason(),
              ""));
    }
    for (var entry : allocator.unannounced()) {
      all.add(Problem.error(ProblemCode.NOT_ANNOUNCED, entry.address(), entry.reason(), ""));
    }
    for (var pool : allocator.pools()) {
      // Convert the leases through JSON, because only NetworkStateJson validates their fields.
      var network = NetworkStateJson.read(Records.write(pool.network()).getAsJsonObject());
      AllocatorProblems.ofLeases(network).forEach(all::add);
    }
    return Problem.summarize(all);
  }
}
