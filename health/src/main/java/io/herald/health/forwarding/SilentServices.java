package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.SilentPath;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.ServiceTestAnswer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the Services that this node announces, that have a ready pod, and that answer neither
 * through this node nor through another. Not thread-safe.
 *
 * <p>Herald does not move an address because of this report, since no node is known to do better.
 * The probes decide when the report begins and ends, because a client's failure is remembered for
 * minutes after a pod has recovered.
 */
final class SilentServices {

  /** The silent addresses that clients have reached through this node during the silence. */
  private final Set<IpAddress> reachedByClients = new HashSet<>();

  private final Supplier<List<ClientAnswer>> clientAnswers;

  /** The speakers' findings about this node's addresses that have fallen silent. */
  private Map<IpAddress, List<SilentPath>> silent = Map.of();

  private Topology topology;

  SilentServices(Topology topology, Supplier<List<ClientAnswer>> clientAnswers) {
    this.clientAnswers = clientAnswers;
    this.topology = topology;
  }

  void update(Topology next) {
    topology = next;
    silent =
        next.findings()
            .filter(path -> path.regression() && path.node().equals(next.self()))
            .filter(path -> next.announces(next.self(), path.address()))
            .collect(Collectors.groupingBy(SilentPath::address, TreeMap::new, Collectors.toList()));
    reachedByClients.retainAll(silent.keySet());
  }

  /** Records the handshakes that clients have recently completed through this node. */
  void recordClients() {
    clientAnswers.get().stream()
        .map(ClientAnswer::address)
        .filter(silent::containsKey)
        .forEach(reachedByClients::add);
  }

  /**
   * Returns a problem for each address that answers none of the speakers that probe this node.
   *
   * @param known the addresses that answer through another node, which are left out
   */
  List<Problem> problems(Set<IpAddress> known) {
    return silent.values().stream()
        .filter(paths -> paths.stream().allMatch(path -> path.reference().isEmpty()))
        .map(paths -> paths.get(0))
        .filter(path -> !known.contains(path.address()) && allProbersAgree(path))
        .filter(path -> failsClients(path) || !reachedByClients.contains(path.address()))
        .map(this::problem)
        .toList();
  }

  private boolean failsClients(SilentPath path) {
    return !topology.failingPorts(path.node(), path.address()).isEmpty();
  }

  private boolean allProbersAgree(SilentPath path) {
    return topology.link(path.node(), path.link()).stream()
        .flatMap(link -> topology.probers(path.node(), link, path.address().family()).stream())
        .allMatch(
            prober ->
                topology
                    .findingsOf(prober)
                    .anyMatch(
                        other ->
                            other.node().equals(path.node())
                                && other.address().equals(path.address())));
  }

  /** The problem is an error only if clients fail, and if probes can show that they still do. */
  private Problem problem(SilentPath path) {
    String services =
        topology.plan().assignment(path.address()).stream()
            .flatMap(assignment -> assignment.services().stream())
            .map(ServiceKey::toString)
            .collect(Collectors.joining(", "));
    String symptom =
        failsClients(path)
            ? "answers neither its clients nor probes"
            : "has stopped answering probes";
    return Problem.error(
            ProblemCode.NO_ANSWER,
            path.address().toString(),
            "Service %s %s through %s, which announces it, although a pod is ready"
                .formatted(services, symptom, path.node()),
            ServiceTestAnswer.adviceForSilence(path.node()))
        .warningIf(!failsClients(path) || topology.dropsAllProbes(path.node(), path.link()));
  }
}
