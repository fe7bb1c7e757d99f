package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.UnansweredPort;
import io.herald.model.snapshot.ServiceKey;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the Services that this node announces, and that have never answered the other speakers'
 * probes through it although they answer through another node. Not thread-safe.
 *
 * <p>Herald does not move an address because of this report. If the probes have never been answered
 * and no client has failed, a broken node cannot be distinguished from a filter that drops only the
 * probes.
 */
final class UnansweredServices {

  /**
   * The addresses that clients have reached through this node while their probes got no answer. An
   * address stays in the set until no speaker reports it as unanswered, because clients may connect
   * rarely.
   */
  private final Set<IpAddress> reachedByClients = new HashSet<>();

  private final Supplier<List<ClientAnswer>> clientAnswers;
  private List<UnansweredPort> reported = List.of();
  private Topology topology;

  UnansweredServices(Topology topology, Supplier<List<ClientAnswer>> clientAnswers) {
    this.clientAnswers = clientAnswers;
    this.topology = topology;
  }

  /** Reads from the speakers' reports which of this node's addresses have never answered. */
  void update(Topology next) {
    topology = next;
    reported =
        next.reports().keySet().stream()
            .flatMap(next::unansweredPortsOf)
            .filter(port -> port.node().equals(next.self()))
            .filter(port -> next.announces(next.self(), port.address()))
            .toList();
    reachedByClients.removeIf(address -> !isReported(address));
    recordClients();
  }

  /** Records the handshakes that clients have recently completed through this node. */
  void recordClients() {
    clientAnswers.get().stream()
        .map(ClientAnswer::address)
        .filter(this::isReported)
        .forEach(reachedByClients::add);
  }

  private boolean isReported(IpAddress address) {
    return reported.stream().anyMatch(port -> port.address().equals(address));
  }

  /**
   * Returns a problem for each address that answers none of the speakers that probe this node, and
   * no client, while one of those speakers gets answers through another node.
   *
   * @param known the addresses that the allocator reports, which are left out
   */
  List<Problem> problems(Set<IpAddress> known) {
    Set<IpAddress> listed = new HashSet<>(known);
    return reported.stream()
        .filter(port -> port.reference().isPresent() && !reachedByClients.contains(port.address()))
        .filter(port -> allProbersAgree(port) && listed.add(port.address()))
        .map(port -> problem(port, port.reference().orElseThrow()))
        .toList();
  }

  private boolean allProbersAgree(UnansweredPort port) {
    return topology.link(port.node(), port.link()).stream()
        .flatMap(link -> topology.probers(port.node(), link, port.address().family()).stream())
        .allMatch(prober -> getsNoAnswer(prober, port));
  }

  /**
   * Returns whether {@code prober} also gets no answer from the port's address through this node. A
   * prober that started earlier may have had answers at first. It then reports a silent path
   * instead of an unanswered port, so both kinds of finding count.
   */
  private boolean getsNoAnswer(String prober, UnansweredPort port) {
    return topology
            .unansweredPortsOf(prober)
            .anyMatch(other -> withoutReference(other).equals(withoutReference(port)))
        || topology
            .findingsOf(prober)
            .anyMatch(
                path -> path.node().equals(port.node()) && path.address().equals(port.address()));
  }

  private static UnansweredPort withoutReference(UnansweredPort port) {
    return new UnansweredPort(
        port.node(), port.link(), port.address(), port.port(), Optional.empty());
  }

  private Problem problem(UnansweredPort port, String reference) {
    String services =
        topology.plan().assignment(port.address()).stream()
            .flatMap(assignment -> assignment.services().stream())
            .map(ServiceKey::toString)
            .collect(Collectors.joining(", "));
    return Problem.error(
        ProblemCode.NOT_FORWARDED,
        port.address().toString(),
        "port %d of Service %s answers probes through %s, but not through %s, which announces it"
            .formatted(port.port(), services, reference, port.node()),
        "check that the Service selects only pods that serve this port, and check its NetworkPolicies, and kube-proxy and the firewall on %s; or move the address to %s with kubectl herald move"
            .formatted(port.node(), reference));
  }
}
