package io.herald.commands.explain;

import io.herald.commands.cli.Output;
import io.herald.model.net.IpAddress;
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

/** Judges and words the test of one address of a Service. It does no I/O. */
record TestedAddress(Service service, IpAddress address, ServiceTestAnswer answer) {

  /**
   * Returns a diagnosis if no tested port accepts connections. Refusals alone count only if all
   * ports were tested, because a DNS server may serve UDP and refuse TCP.
   */
  Optional<Diagnosis> failure() {
    if (answer.obstacle() != Obstacle.NONE || has(Result.ACCEPTED)) {
      return Optional.empty();
    }
    String where = " at %s, which %s announces: %s".formatted(address, answer.node(), results());
    if (has(Result.SILENT)) {
      return Optional.of(
          new Diagnosis("NoAnswer", service.key() + " does not answer" + where, silenceAdvice()));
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

  /** A node port that works clears the pods, because it leads to the same ones. */
  private String silenceAdvice() {
    return answer.ports().stream().anyMatch(port -> port.nodePortResult() == Result.ACCEPTED)
        ? "the pods work, so check on %s that kube-proxy has rules for %s, and that no firewall drops that address"
            .formatted(answer.node(), address)
        : ServiceTestAnswer.adviceForSilence(answer.node());
  }

  /** Returns the result as a sentence, for an address without a {@link #failure}. */
  String sentence() {
    return answer.obstacle() == Obstacle.NONE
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
      case NONE -> "";
      case UNAVAILABLE ->
          "no other speaker has run the test, which needs the forwarding check and a release after 0.8.0";
      case EXEMPT -> "the annotation herald.io/probe: \"false\" forbids a test";
      case SOURCE_RANGES -> "the Service's source ranges could drop a test";
      case NO_TCP_PORT -> "Herald tests only the TCP ports of LoadBalancer Services";
      case NO_OWNER -> "the address is moving, or is announced only over BGP";
      case NO_PATH -> "a test needs a second node on the subnet of the announcing one";
      case BUSY -> "the speakers are running too many other tests";
      case UNREADABLE -> "the speaker that was asked for a test could not read the Service";
      case PROBES_DROPPED ->
          "the test got no answer through %s, but neither do the probes of default/kubernetes; check the forward chain of that node's firewall"
              .formatted(answer.node());
    };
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
