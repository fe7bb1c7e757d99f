package io.herald.cluster.trouble;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.cluster.onepod.OnePod;
import io.herald.lab.ClusterApi;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.probe.AnswerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Checks every Service from a user's point of view: through the API, ARP, Neighbor Discovery and
 * HTTP.
 */
record Look(TroubledCluster cluster, ClusterApi api, Ledger ledger) {
  static final String SERVICES = "/api/v1/namespaces/default/services";

  /** The value of the web servers' label {@code app}. */
  static final String WEB = "web";

  private static final String PODS = "/api/v1/namespaces/default/pods";

  /** Long enough to also receive the answer of a second node. */
  static final Duration QUESTION = Duration.ofMillis(600);

  private static final Duration PAGE_LIMIT = Duration.ofSeconds(2);

  /** Returns the current problems, or an empty list if the cluster is healthy. */
  List<String> wrongs() {
    return Stream.concat(wrongsOfServices().stream(), unreadySpeakers()).toList();
  }

  /** Other nodes hide a speaker that never rejoins, until one of them fails too. */
  private Stream<String> unreadySpeakers() {
    return cluster.nodes().stream()
        .filter(node -> SpeakerExpectations.ask(node, "/ready").isBlank())
        .map(node -> "the speaker on " + node + " is not ready");
  }

  private List<String> wrongsOfServices() {
    try {
      var wrongs = services().stream().flatMap(service -> service.wrongs().stream()).toList();
      return wrongs.isEmpty() || anyServerIsReady()
          ? wrongs
          : Stream.concat(Stream.of("no web server is ready"), wrongs.stream()).toList();
    } catch (LabException e) {
      return List.of(String.valueOf(e.getMessage()).lines().findFirst().orElse("no answer"));
    }
  }

  /** The nodes' own addresses for which duplicate address detection has failed. */
  List<String> lostNodeAddresses() {
    return cluster.nodes().stream()
        .flatMap(
            node ->
                node.host().failedAddresses().stream()
                    .map(
                        address ->
                            "%s lost its address %s to duplicate address detection"
                                .formatted(node, address)))
        .toList();
  }

  /**
   * Without a ready server no address is announced, and the report should point to the pods first.
   */
  private boolean anyServerIsReady() {
    return anyServerIsReady(node -> true);
  }

  /** Whether a web server is ready on a node whose name matches. */
  boolean anyServerIsReady(Predicate<String> node) {
    return pods(WEB)
        .filter(pod -> node.test(Json.text(pod, "spec", "nodeName")))
        .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
        .flatMap(Look::conditions)
        .filter(condition -> condition.path("type").asText().equals("Ready"))
        .anyMatch(condition -> condition.path("status").asText().equals("True"));
  }

  private Stream<ObjectNode> pods(String app) {
    return api.list(PODS).stream()
        .filter(pod -> Json.text(pod, "metadata", "labels", "app").equals(app));
  }

  OnePod onePod() {
    return new OnePod(api, cluster.nodes());
  }

  /** Whether every node can pass packets to every other. */
  boolean ringsAreFull() {
    return cluster.nodes().stream()
        .allMatch(node -> SpeakerExpectations.fullRings(node, cluster.nodes().size()) >= 2);
  }

  /** The addresses of the web servers' Services, if their connections would survive a move. */
  List<String> keptAddresses() {
    return ringsAreFull()
        ? api.list(SERVICES).stream()
            .filter(service -> !OnePod.SERVICES.contains(name(service)))
            .flatMap(service -> addresses(service).stream())
            .toList()
        : List.of();
  }

  /** The addresses of the spread Service, if its condition says that it is spread. */
  List<String> spreadAddresses() {
    return api.list(SERVICES).stream()
        .filter(
            service ->
                conditions(service)
                    .anyMatch(
                        one ->
                            one.path("type").asText().equals("Spread")
                                && one.path("status").asText().equals("True")))
        .flatMap(service -> addresses(service).stream())
        .toList();
  }

  /**
   * Returns the pods of an application on each node. A restarted or terminating pod never equals an
   * earlier one.
   */
  Map<String, Set<String>> podsByNode(String app) {
    return pods(app)
        .collect(
            Collectors.groupingBy(
                pod -> Json.text(pod, "spec", "nodeName"),
                Collectors.mapping(
                    pod ->
                        name(pod)
                            + pod.findValuesAsText("restartCount")
                            + (pod.path("metadata").has("deletionTimestamp")
                                ? " ends " + System.nanoTime()
                                : ""),
                    Collectors.toSet())));
  }

  private List<Seen> services() {
    Set<String> known = ledger.services();
    var listed = api.list(SERVICES).stream().filter(s -> known.contains(name(s))).toList();
    var all = listed.stream().flatMap(service -> addresses(service).stream()).toList();
    var answers = cluster.client().whoHas(all, QUESTION);
    boolean answered = all.stream().allMatch(address -> unanswered(address, answers).isEmpty());
    var silent = answered ? silent(all) : Set.<String>of();
    return listed.stream().map(service -> seen(service, answers, silent)).toList();
  }

  private Seen seen(ObjectNode service, Map<String, AnswerReport> answers, Set<String> silent) {
    var addresses = addresses(service);
    var unanswered = new ArrayList<String>();
    addresses.forEach(address -> unanswered.addAll(unanswered(address, answers)));
    return new Seen(
        name(service),
        addresses,
        unanswered,
        addresses.stream()
            .filter(silent::contains)
            .map(address -> address + pastHerald(service))
            .toList(),
        problems(service));
  }

  /**
   * Names a node that does not serve the Service at all, regardless of which node announces its
   * address.
   */
  private String pastHerald(ObjectNode service) {
    var port = service.path("spec").findPath("nodePort").asText();
    boolean everywhere = Json.text(service, "spec", "externalTrafficPolicy").equals("Cluster");
    return cluster.nodes().stream()
        .filter(node -> everywhere)
        .filter(node -> !hasPage(node.host().addresses().ipv4() + ":" + port))
        .findFirst()
        .map(
            node ->
                ", nor from the node port of %s, which is Kubernetes' own".formatted(node.name()))
        .orElse("");
  }

  boolean hasPage(String host) {
    return !Pages.get(cluster.clientHost().namespace(), "http://" + host, PAGE_LIMIT).isBlank();
  }

  private static List<String> unanswered(String address, Map<String, AnswerReport> answers) {
    long by = answers.get(address).answerers();
    return by == 1
        ? List.of()
        : List.of(by == 0 ? "nobody answers for " + address : by + " nodes answer for " + address);
  }

  private Set<String> silent(Collection<String> addresses) {
    var silent = new TreeSet<String>();
    for (var address : addresses) {
      if (!hasPage(Addresses.inUrl(address))) {
        silent.add(address);
        // The other addresses would take just as long to fail.
        break;
      }
    }
    return silent;
  }

  private static List<String> problems(ObjectNode service) {
    return conditions(service)
        .filter(condition -> condition.path("status").asText().equals("False"))
        .map(
            condition -> condition.path("type").asText() + " " + condition.path("message").asText())
        .toList();
  }

  private static Stream<JsonNode> conditions(JsonNode object) {
    return StreamSupport.stream(Json.at(object, "status", "conditions").spliterator(), false);
  }

  static String name(JsonNode service) {
    return Json.text(service, "metadata", "name");
  }

  static Set<String> addresses(JsonNode service) {
    return new TreeSet<>(
        Json.at(service, "status", "loadBalancer", "ingress").findValuesAsText("ip"));
  }

  /** Returns a violation for each allocator whose small passes have differed from a full one. */
  List<String> passDifferences() {
    return cluster.nodes().stream()
        .filter(
            node ->
                SpeakerExpectations.ask(node, "/metrics")
                    .lines()
                    .anyMatch(
                        line -> line.matches("herald_allocator_pass_differences_total [1-9].*")))
        .map(node -> "a small pass has differed from the full pass on " + node)
        .toList();
  }
}
