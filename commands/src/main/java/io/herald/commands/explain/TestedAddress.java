package io.herald.commands.explain;

import io.herald.commands.cli.Output;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Fix;
import io.herald.model.snapshot.Service;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.model.state.ServiceTestAnswer.Port;
import io.herald.model.state.ServiceTestAnswer.Result;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Judges and words the test of one address of a Service. It does no I/O.
 *
 * @param policy the result of {@link PodPolicies#find}, if {@link #isSilentOnlyForTheTest} holds
 */
record TestedAddress(
    Service service, IpAddress address, ServiceTestAnswer answer, Optional<String> policy) {

  /**
   * Returns whether the test's silence is the only sign of a fault, so that a network policy could
   * explain it. A policy would also drop the test of a node port, which leads to the same pods.
   */
  boolean isSilentOnlyForTheTest() {
    return answer.obstacle() == Obstacle.NONE
        && has(Result.SILENT)
        && !has(Result.ACCEPTED)
        && !nodePortAccepts()
        && !answer.clientsFail();
  }

  TestedAddress withPolicy(Optional<String> found) {
    return isSilentOnlyForTheTest() ? new TestedAddress(service, address, answer, found) : this;
  }

  private boolean isConclusive() {
    return answer.obstacle() == Obstacle.NONE && policy.isEmpty();
  }

  /**
   * Returns a diagnosis if no tested port accepts connections. Refusals alone count only if all
   * ports were tested, because a DNS server may serve UDP and refuse TCP.
   */
  Optional<Diagnosis> failure() {
    if (!isConclusive() || has(Result.ACCEPTED)) {
      return Optional.empty();
    }
    String where = " at %s, which %s announces: %s".formatted(address, answer.node(), results());
    if (has(Result.SILENT)) {
      String clients =
          answer.clientsFail()
              ? ", and its clients get no answer either"
              : ", for a test from the same subnet (Herald cannot see the clients on that node)";
      return Optional.of(
          new Diagnosis(
              "NoAnswer", service.key() + " does not answer" + where + clients, silenceAdvice()));
    }
    return has(Result.REFUSED) && answer.ports().size() == service.exposure().ports().size()
        ? Optional.of(
            new Diagnosis(
                "Refused",
                service.key() + " refuses connections" + where,
                "set targetPort in spec.ports to the number on which the pods listen, and check that they do not listen only on localhost"))
        : Optional.empty();
  }

  private boolean has(Result result) {
    return answer.ports().stream().anyMatch(port -> port.result() == result);
  }

  private boolean nodePortAccepts() {
    return answer.ports().stream().anyMatch(port -> port.nodePortResult() == Result.ACCEPTED);
  }

  /** A node port that works clears the pods, because it leads to the same ones. */
  private Fix silenceAdvice() {
    return nodePortAccepts()
        ? Fix.text(
            "the pods work, so check on %s that kube-proxy has rules for %s, and that no firewall drops that address"
                .formatted(answer.node(), address))
        : ServiceTestAnswer.adviceForSilence(answer.node());
  }

  /** Returns the result as a sentence, for an address without a {@link #failure}. */
  String sentence() {
    return isConclusive()
        ? "Tested %s through %s just now: %s.".formatted(address, answer.node(), results())
        : "Whether %s answers is unknown: %s.".formatted(address, obstacle());
  }

  private String results() {
    return answer.ports().stream().map(TestedAddress::describe).collect(Collectors.joining(", "));
  }

  private static String describe(Port port) {
    String own = "port %d %s".formatted(port.port(), describe(port.result()));
    if (port.nodePortResult() == Result.UNTESTED) {
      return own;
    }
    return port.nodePortResult() == port.result()
        ? "%s (so does node port %d)".formatted(own, port.nodePort())
        : "%s (but node port %d %s)"
            .formatted(own, port.nodePort(), describe(port.nodePortResult()));
  }

  private static String describe(Result result) {
    return switch (result) {
      case ACCEPTED -> "accepts connections";
      case REFUSED -> "refuses connections";
      case SILENT -> "stays silent";
      case UNTESTED -> "was not tested";
    };
  }

  private String obstacle() {
    return switch (answer.obstacle()) {
      case NONE -> policy.map(this::doubtfulSilence).orElse("");
      case UNAVAILABLE ->
          "no other speaker has run the test, which needs the forwarding check and a release after 0.8.0";
      case EXEMPT -> "the annotation herald.io/probe: \"false\" forbids a test";
      case SOURCE_RANGES -> "the Service's source ranges could drop a test";
      case NO_TCP_PORT -> "Herald tests only the TCP ports of LoadBalancer Services";
      case NO_OWNER -> "the address is moving, or is announced only over BGP";
      case NO_PATH -> "a test needs a second node on the subnet of the announcing one";
      case BUSY -> "the speakers are running too many other tests";
      case UNREADABLE -> "the speaker that was asked for a test could not read the Service";
      case PROBES_DROPPED -> doubtfulSilence("neither do the probes of default/kubernetes");
      case NO_CLIENT_FAILS -> doubtfulSilence("that node has seen no client fail");
      case OTHER_SUBNET -> doubtfulSilence("it came from outside the address's subnet");
    };
  }

  private String doubtfulSilence(String doubt) {
    return "the test got no answer through %s, but %s. If a client gets no answer either, %s"
        .formatted(answer.node(), doubt, silenceAdvice());
  }

  /** Returns the entry of the field {@code tests}. */
  Map<String, Object> row() {
    List<Map<String, Object>> ports =
        answer.ports().stream()
            .map(
                port ->
                    Output.row(
                        "port", port.port(),
                        "result", label(port.result()),
                        "nodePort", port.nodePort(),
                        "nodePortResult", label(port.nodePortResult())))
            .toList();
    return Output.row(
        "address",
        address.toString(),
        "node",
        answer.node(),
        "unknown",
        obstacle(),
        "ports",
        ports);
  }

  private static String label(Result result) {
    return result.name().toLowerCase(Locale.ROOT);
  }
}
