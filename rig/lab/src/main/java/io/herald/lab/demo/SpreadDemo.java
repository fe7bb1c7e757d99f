package io.herald.lab.demo;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The demo of an address that is spread over three nodes. If a step fails, the demo ends with an
 * error.
 */
final class SpreadDemo {
  static final LabOptions OPTIONS =
      LabOptions.defaults()
          .withNodes(3)
          .withSpeakerEnvironment(Map.of("HERALD_SPREAD_ENABLED", "true"));

  private static final String SAMPLES = "manifests/samples/";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Pattern SHARE =
      Pattern.compile(
          "(?m)^herald_(?:spread_)?(share_ratio|packets_total|skipped_pods)(?:\\{.*})? (\\S+)$");
  private static final int PORT = 8080;

  private final Lab lab;
  private final Narrator narrator;
  private final Expectations expect;

  SpreadDemo(Lab lab, Narrator narrator) {
    this.lab = lab;
    this.narrator = narrator;
    expect = new Expectations(lab, TIMEOUT);
  }

  void play() {
    narrator.step("A pod on each node, and a Service with the annotation herald.io/spread");
    expect.awaitMembers(lab.nodes().size());
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "article/config.yaml");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "article/nginx-deployment.yaml");
    narrator.kubectl(
        lab, "patch", "deployment", "nginx", "--type=merge", "-p", "{\"spec\":{\"replicas\":3}}");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "spread/nginx-service.yaml");
    String address = lab.awaitAddress("default", "nginx", TIMEOUT);
    expect.awaitPage(address, PORT);

    narrator.step("The nodes probe the paths between them, and then share the address");
    String[] reason = {
      "get", "svc", "nginx", "-o", "jsonpath={.status.conditions[?(@.type==\"Spread\")].reason}"
    };
    Lab.poll(
        "the condition Spread",
        TIMEOUT,
        () ->
            Optional.of(lab.kubectl(reason).output())
                .filter(text -> text.contains("PathVerified")));
    narrator.kubectl(lab, reason);
    for (Node node : lab.nodes()) {
      Lab.poll(
          "a share on " + node,
          TIMEOUT,
          () -> Optional.of(metric(node, "share_ratio")).filter(ratio -> ratio > 0.3));
    }
    try (HeldConnections held = HeldConnections.open(lab.clientHost(), address, PORT)) {
      showShares(address);
      move(address);
      long cut = held.cut();
      narrator.say("Connections broken by the move: %d.", cut);
      if (cut > 0) {
        throw new LabException("the move broke connections");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    failOverWithoutApiServer(address);
  }

  private void failOverWithoutApiServer(String address) {
    narrator.step(
        "With policy Cluster, every node uses all pods. The API server stops, and a node loses power");
    narrator.kubectl(
        lab,
        "patch",
        "svc",
        "nginx",
        "--type=merge",
        "-p",
        "{\"spec\":{\"externalTrafficPolicy\":\"Cluster\"}}");
    expect.awaitStandbys(List.of(address));
    requestFor(address, Duration.ofSeconds(3));
    Node dead = lab.awaitAnnouncer(address, TIMEOUT);
    lab.controlPlane().stop();
    long fault = lab.powerOff(dead);
    for (Node node : lab.nodes().stream().filter(each -> each != dead).toList()) {
      Lab.poll(
          "a skipped pod on " + node,
          TIMEOUT,
          () -> Optional.of(metric(node, "skipped_pods")).filter(pods -> pods > 0));
    }
    lab.awaitAnnouncer(address, TIMEOUT);
    narrator.say(
        "After %.1f s, the other nodes skip the pod on %s, although kube-proxy still lists it.",
        (System.nanoTime() - fault) / 1e9, dead);
    var seen = requestFor(address, Duration.ofSeconds(3));
    narrator.say("Requests that failed since then: %d of %d.", seen.lost(), seen.sent());
    if (seen.lost() > 0) {
      throw new LabException("requests failed after the failover");
    }
  }

  private ProbeResult requestFor(String address, Duration length) {
    var probe = lab.client().start(ProbeSpec.tcp(address, PORT).every(20).timeout(3000));
    Sleep.during(length);
    return probe.stop();
  }

  private void showShares(String address) {
    narrator.step("A client opens connections. One node answers ARP, and all nodes serve");
    narrator.on(lab.clientHost(), "ip", "neigh", "show", address);
    for (Node node : lab.nodes()) {
      double packets =
          Lab.poll(
              "packets on " + node,
              TIMEOUT,
              () -> Optional.of(metric(node, "packets_total")).filter(count -> count > 0));
      narrator.say(
          "  %-11s %3.0f %% of new connections, %3.0f packets",
          node, 100 * metric(node, "share_ratio"), packets);
    }
  }

  private void move(String address) {
    Node from = lab.awaitAnnouncer(address, TIMEOUT);
    Node to = lab.nodes().get((lab.nodes().indexOf(from) + 1) % lab.nodes().size());
    narrator.step(
        "Move the address from " + from + " to " + to + " while the connections are open");
    narrator.kubectl(lab, "annotate", "svc", "nginx", "herald.io/preferred-node=" + to.name());
    Lab.poll("the move to " + to, TIMEOUT, () -> lab.announcer(address).filter(to::equals));
    narrator.on(lab.clientHost(), "ip", "neigh", "show", address);
  }

  private static double metric(Node node, String name) {
    String metrics = SpeakerExpectations.ask(node, "/metrics", Duration.ofSeconds(10));
    return SHARE
        .matcher(metrics)
        .results()
        .filter(match -> match.group(1).equals(name))
        .mapToDouble(match -> Double.parseDouble(match.group(2)))
        .sum();
  }
}
