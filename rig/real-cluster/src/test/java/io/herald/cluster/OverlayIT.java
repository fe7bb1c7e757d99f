package io.herald.cluster;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.GeneratedService.SourceRanges;
import io.herald.cluster.OverlayClients.Origin;
import io.herald.cluster.OverlayClients.Place;
import io.herald.cluster.OverlayClients.Request;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import io.herald.model.testing.FixedSeeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/**
 * Sends the same requests to generated Services without and with the overlays {@code node-rules}
 * and {@code spread}, and compares the outcomes. docs/spreading.md lists the differences that are
 * allowed.
 */
@OnCluster
class OverlayIT {
  private static final String PING = "ICMP";
  private static final String ECHO = "echo";
  private static final String GREETING = "greeting ";
  private static final String ANSWERED = "answered";

  /** So many requests of one client show whether it stays with a pod. */
  private static final int AFFINITY_SAMPLE = 3;

  /** A client's request. Pings and closed ports belong to no Service. */
  private record Attempt(Origin origin, Request request, Optional<GeneratedService> service) {
    @Override
    public String toString() {
      return "%s from %s to %s port %d"
          .formatted(request.protocol(), origin, request.address(), request.port());
    }
  }

  private final long seed = FixedSeeds.seedOr(1);
  private final TestCluster herald;
  private final List<GeneratedService> services;

  /** The addresses with a ready pod, and the node that must announce each. */
  private final Map<String, Node> announcers = new TreeMap<>();

  OverlayIT(TestCluster herald) {
    this.herald = herald;
    var nodes = herald.cluster().nodes().stream().map(Node::name).limit(3).toList();
    services = GeneratedService.generate(seed, nodes);
    for (var service : services) {
      if (!service.pods().isEmpty()) {
        var node = herald.cluster().node(service.announcer());
        service.addresses().forEach(address -> announcers.put(address, node));
      }
    }
  }

  @Test
  void generatedServices_answerAndRefuseAsWithoutTheOverlay() throws IOException {
    System.out.println("OverlayIT uses the seed " + seed);
    try (var clients = new OverlayClients(herald)) {
      var workload = new Workload(herald.cluster(), herald.api());
      workload.create(List.of());
      var attempts = clients.start().stream().flatMap(origin -> attempts(origin).stream()).toList();
      workload.awaitHealthy(List.of());
      createServices(clients);
      awaitAnnouncers();
      var without = baseline(clients, attempts);

      var expected = new LinkedHashMap<>(without);
      expected.replaceAll((attempt, outcome) -> isAnsweredPing(attempt) ? ECHO : outcome);
      for (var overlay : List.of("node-rules", "spread")) {
        herald.applyManifests("target/manifests/overlays/" + overlay);
        herald.replaceSpeakers();
        workload.awaitSpeakers();
        workload.awaitRings();
        awaitRules(overlay.equals("spread"));
        awaitAnnouncers();

        eventually(
            () ->
                assertThat(differences(expected, outcomes(clients, attempts)))
                    .as("the differences with the overlay %s, for the seed %d", overlay, seed)
                    .isEmpty());
      }
    }
  }

  private void createServices(OverlayClients clients) {
    for (var pod : herald.api().list("/api/v1/namespaces/default/pods")) {
      if (Json.text(pod, "metadata", "labels", "app").equals("server")) {
        var patch = Json.object();
        var labels = Json.child(patch, "metadata", "labels");
        services.stream()
            .filter(service -> service.pods().contains(Json.text(pod, "spec", "nodeName")))
            .forEach(service -> labels.put(service.label(), "true"));
        herald
            .api()
            .patch("/api/v1/namespaces/default/pods/" + Json.text(pod, "metadata", "name"), patch);
      }
    }
    herald.apply(services.stream().map(GeneratedService::manifest).collect(joining("---\n")));
    var unannounced = new HashMap<String, String>();
    for (var service : services) {
      herald.awaitAddresses(service.name(), service.addresses().size());
      service.addresses().forEach(address -> unannounced.put(address, service.announcer()));
    }
    unannounced.keySet().removeAll(announcers.keySet());
    unannounced.forEach(clients::remember);
  }

  /** What a node's own requests meet depends on whether it announces the address. */
  private void awaitAnnouncers() {
    eventually(
        () ->
            assertThat(herald.cluster().answerers().of(announcers.keySet())).isEqualTo(announcers));
  }

  /** Until the rules are in effect, equal outcomes would prove nothing. */
  private void awaitRules(boolean spreads) {
    for (var service : services) {
      if (service.usesSeveralNodes()) {
        var path = "/api/v1/namespaces/default/services/" + service.name();
        eventually(
            () ->
                assertThat(herald.api().get(path))
                    .matches(
                        found -> found.filter(Workload::isSpread).isPresent() == spreads,
                        "is spread only with that overlay"));
      }
    }
    for (var node : herald.cluster().nodes()) {
      eventually(
          () ->
              assertThat(node.namespace().run("nft", "list table inet herald-ping").output())
                  .contains(announcers.keySet()));
    }
  }

  private List<Attempt> attempts(Origin origin) {
    var attempts = new ArrayList<Attempt>();
    for (var service : services) {
      for (var address : service.addresses()) {
        for (var protocol : service.protocols()) {
          var request = new Request(protocol, address, service.port());
          attempts.addAll(
              Collections.nCopies(
                  service.affinity() ? AFFINITY_SAMPLE : 1,
                  new Attempt(origin, request, Optional.of(service))));
        }
      }
    }
    for (var address : announcers.keySet()) {
      for (var request :
          List.of(
              new Request(PING, address, 0),
              new Request("TCP", address, GeneratedService.CLOSED_PORT),
              new Request("UDP", address, GeneratedService.CLOSED_PORT))) {
        attempts.add(new Attempt(origin, request, Optional.empty()));
      }
    }
    return attempts;
  }

  /** The outcomes without the overlay, once kube-proxy serves everything and they are stable. */
  private Map<Attempt, String> baseline(OverlayClients clients, List<Attempt> attempts) {
    var latest = new LinkedHashMap<>(outcomes(clients, attempts));
    eventually(
        () -> {
          var outcomes = outcomes(clients, attempts);
          var changes = differences(latest, outcomes);
          latest.putAll(outcomes);
          assertThat(changes)
              .as("the differences between two rounds without the overlay")
              .isEmpty();
          outcomes.forEach(OverlayIT::assertServedByKubeProxy);
        });
    return latest;
  }

  private static void assertServedByKubeProxy(Attempt attempt, String outcome) {
    attempt
        .service()
        .filter(service -> admits(service, attempt.origin()))
        .filter(service -> !service.pods().isEmpty() || attempt.origin().place() != Place.NODE)
        .ifPresent(
            service ->
                assertThat(outcome)
                    .as("%s without the overlay: %s", attempt, service)
                    .startsWith(service.pods().isEmpty() ? "refused" : ANSWERED)
                    .doesNotContain(" or "));
  }

  private static boolean admits(GeneratedService service, Origin origin) {
    return service.ranges() != SourceRanges.SOME || origin.inRanges();
  }

  /** This is the only difference that these clients may see. */
  private boolean isAnsweredPing(Attempt attempt) {
    var origin = attempt.origin();
    return attempt.request().protocol().equals(PING)
        && services.stream()
            .filter(service -> service.addresses().contains(attempt.request().address()))
            .filter(service -> !service.pods().isEmpty())
            .anyMatch(
                service -> admits(service, origin) && !service.announcer().equals(origin.node()));
  }

  /** Sends the requests of all clients at the same time. */
  private static Map<Attempt, String> outcomes(OverlayClients clients, List<Attempt> attempts) {
    var rounds =
        attempts.stream()
            .map(Attempt::origin)
            .distinct()
            .map(
                origin ->
                    attempts.stream().filter(attempt -> attempt.origin().equals(origin)).toList())
            .map(
                own ->
                    CompletableFuture.supplyAsync(
                        () -> outcomesOfOneClient(clients, own), task -> new Thread(task).start()))
            .toList();
    var outcomes = new LinkedHashMap<Attempt, String>();
    rounds.forEach(round -> outcomes.putAll(round.join()));
    return outcomes;
  }

  private static Map<Attempt, String> outcomesOfOneClient(
      OverlayClients clients, List<Attempt> attempts) {
    var lines =
        clients.send(attempts.get(0).origin(), attempts.stream().map(Attempt::request).toList());
    var replies = new LinkedHashMap<Attempt, List<String>>();
    for (int i = 0; i < lines.size(); i++) {
      replies.computeIfAbsent(attempts.get(i), unused -> new ArrayList<>()).add(lines.get(i));
    }
    var outcomes = new LinkedHashMap<Attempt, String>();
    replies.forEach((attempt, own) -> outcomes.put(attempt, outcome(attempt, own)));
    return outcomes;
  }

  /** Describes the replies to one attempt, without what kube-proxy chooses at random. */
  private static String outcome(Attempt attempt, List<String> replies) {
    long pods =
        replies.stream()
            .filter(reply -> reply.startsWith(GREETING))
            .map(reply -> reply.split(" ", -1)[1])
            .distinct()
            .count();
    return replies.stream()
            .map(reply -> reply.startsWith(GREETING) ? answer(attempt, reply) : reply)
            .distinct()
            .sorted()
            .collect(joining(" or "))
        + (pods > 1 ? ", without affinity" : "");
  }

  private static String answer(Attempt attempt, String greeting) {
    // The words are "greeting", the pod, its node, and the client's address.
    String[] words = greeting.split(" ", -1);
    return attempt
        .service()
        .filter(service -> service.pods().contains(words[2]))
        .map(
            service ->
                service.policy() == Policy.Local && attempt.origin().place() != Place.NODE
                    ? ANSWERED + " to " + words[3]
                    : ANSWERED)
        .orElse("served by a pod of another Service");
  }

  private static List<String> differences(
      Map<Attempt, String> expected, Map<Attempt, String> actual) {
    return expected.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(actual.get(entry.getKey())))
        .map(
            entry ->
                "%n%s: %s instead of %s %s"
                    .formatted(
                        entry.getKey(),
                        actual.get(entry.getKey()),
                        entry.getValue(),
                        entry.getKey().service().map(GeneratedService::toString).orElse("")))
        .toList();
  }

  /** A busy machine can delay an answer, so a round may be repeated, but only as a whole. */
  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(TestCluster.WAIT_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
