package io.herald.allocator.explain;

import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServicePort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The ports of a Service that certainly lead to no pod: no ready pod has the named {@code
 * targetPort}, or the pods refuse connections to it. A port number that the pods merely do not
 * declare is not among them, because containers need not declare their ports.
 *
 * @param problems one problem for each such port
 * @param allWrong whether the Service has no other port
 */
public record TargetPorts(List<Problem> problems, boolean allWrong) {

  private static final ProblemCode CODE = ProblemCode.WRONG_TARGET_PORT;

  /**
   * Compares a Service's ports with those of its ready endpoints.
   *
   * @param refused the ports whose pods refuse the connections with which speakers test that nodes
   *     forward traffic
   */
  public static TargetPorts of(Service service, Endpoints endpoints, Set<ProbeTarget> refused) {
    Map<Long, ServicePort> ports = service.exposure().ports();
    // Report nothing if no pod is ready, or if the list of ports may be truncated. Herald reads
    // only the first ports of a Service and of an EndpointSlice, and the two may list them in a
    // different order, so a port could wrongly seem to be missing.
    if ((endpoints.readyPods().isEmpty() && !endpoints.selectsPodsWithoutPorts())
        || ports.size() >= Exposure.MAX_PORTS) {
      return new TargetPorts(List.of(), false);
    }
    List<Problem> problems = new ArrayList<>();
    ports.forEach(
        (name, port) -> {
          Optional<Integer> target =
              endpoints.readyPods().stream()
                  .flatMap(pods -> pods.port(name).stream())
                  .min(Integer::compare);
          if (target.isEmpty()) {
            problems.add(
                Problem.warning(
                    CODE,
                    service.ref().toString(),
                    "its port "
                        + port
                        + " leads to no pod, because no ready pod has a port with the name in targetPort",
                    "set targetPort in spec.ports to the number on which the pods listen, or give the container's port that name"));
          } else if (isRefused(service, port, refused)) {
            problems.add(
                Problem.warning(
                    CODE,
                    service.ref().toString(),
                    "its port "
                        + port
                        + " leads to port "
                        + target.get()
                        + " of the pods, which refuse connections there",
                    "set targetPort in spec.ports to the number on which the pods listen, and check that they do not listen only on localhost"));
          }
        });
    problems.sort(Comparator.comparing(Problem::message));
    return new TargetPorts(problems, !problems.isEmpty() && problems.size() == ports.size());
  }

  private static boolean isRefused(Service service, ServicePort port, Set<ProbeTarget> refused) {
    return !refused.isEmpty()
        && port.protocol().equals("TCP")
        && service.ingress().stream()
            .anyMatch(address -> refused.contains(new ProbeTarget(address, port.port(), Set.of())));
  }
}
