package io.herald.lab.demo;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.PowerOffReport;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.scenario.OwnerFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The steps of the demo. If a step fails, the demo ends with an error. */
final class Demo {
  /** The speakers have the node rules, as after {@code bin/install}. */
  static final LabOptions OPTIONS =
      LabOptions.defaults().withSpeakerEnvironment(Map.of("HERALD_NODE_RULES_ENABLED", "true"));

  private static final String SAMPLES = "manifests/samples/article/";
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);
  private static final int PORT = 8080;

  /**
   * The longest outage that still counts as a success. It is far above the target, and far below
   * the outage of any comparable product.
   */
  private static final double OUTAGE_LIMIT_MILLIS = 3000;

  /**
   * How long clients keep sending requests after the power-off. Kubernetes alone would take 50 s.
   */
  private static final Duration AFTERWARDS = Duration.ofSeconds(8);

  /** Every request that is sent later than this after the power-off must succeed. */
  private static final double USERS_LIMIT_MILLIS = 5000;

  /** How long a takeover waits where the node rules do not work. Both limits count from then. */
  private static final long PROOF_MILLIS = 5000;

  private final Lab lab;
  private final Narrator narrator;
  private final Expectations expect;

  Demo(Lab lab, Narrator narrator) {
    this.lab = lab;
    this.narrator = narrator;
    this.expect = new Expectations(lab, WAIT_TIMEOUT);
  }

  void play() {
    formCluster();
    service();
    interruption("192.168.1.210");
    powerOn(failover("192.168.1.210", 1), "192.168.1.210");
    ipv6();
    dualStack();
    failover("fd00:192:168:1::210", 2);
  }

  private void formCluster() {
    narrator.step("The speakers form their cluster by themselves");
    expect.awaitMembers(2);
    narrator.on(lab.nodes().get(0).host(), "curl", "-s", "http://127.0.0.1:8558/cluster/members");
    narrator.kubectl(lab, "get", "nodes", "-o", "wide");
  }

  private void service() {
    narrator.step("A pool, two nginx pods and the Service");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "config.yaml");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "nginx-deployment.yaml");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "nginx-service.yaml");
    awaitServed("nginx", "192.168.1.210");
    narrator.kubectl(lab, "get", "pods,endpointslices", "-o", "wide");
    expect.awaitEvent("default", "nginx", "nodeAssigned");
    var description = narrator.kubectl(lab, "describe", "svc", "nginx");
    narrator.expect(
        description,
        List.of("LoadBalancer Ingress:", "192.168.1.210", "IPAllocated", "nodeAssigned"));
    page("192.168.1.210");

    narrator.step("The same Service without a NodePort, which Herald does not need");
    narrator.kubectl(lab, "delete", "svc", "nginx");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "without-node-ports/nginx-service.yaml");
    awaitServed("nginx", "192.168.1.210");
    narrator.expect(narrator.kubectl(lab, "get", "svc", "nginx"), List.of(" 8080/TCP"));
    page("192.168.1.210");
  }

  private void page(String address) {
    var client = lab.clientHost();
    var url = "http://" + Addresses.inUrl(address) + ":" + PORT;
    narrator.expect(narrator.on(client, "curl", "-sg", "-m", "5", url), List.of("nginx"));
    var neighbor = narrator.on(client, "ip", "neigh", "show", address);
    var announcer = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    narrator.expect(neighbor, List.of(announcer.host().addresses().mac()));
    narrator.say("%s is the MAC address of %s.", announcer.host().addresses().mac(), announcer);
  }

  private void interruption(String address) {
    expect.awaitStandbys(address);
    var owner = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    narrator.step(
        "Pull the cable of " + owner + " for a moment, while a client has connections open");
    var problem = rulesProblem(owner);
    if (!problem.isEmpty()) {
      narrator.say("This step is skipped, because the node rules do not work here: %s", problem);
      return;
    }
    expect.awaitRings(1);
    try (var held = HeldConnections.open(lab.clientHost(), address, PORT)) {
      owner.host().unplug();
      var newOwner = OwnerFailure.awaitTakeover(lab, address, owner);
      owner.host().plugIn();
      narrator.say(
          "%s has taken %s over, and passes the old connections to %s.", newOwner, address, owner);
      long cut = held.cut();
      narrator.say("%d of %d open connections broke.", cut, HeldConnections.NUMBER);
      if (cut > 0) {
        throw new LabException("the move has cut connections");
      }
      awaitSettled(address, newOwner);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns why the node rules do not work on a node, or an empty string if they do. */
  private static String rulesProblem(Node node) {
    return Json.text(
        Json.read(SpeakerExpectations.ask(node, "/state?section=rings")), "rings", "problem");
  }

  /** Powers off the node that announces the address, and returns that node. */
  private Node failover(String address, int families) {
    expect.awaitStandbys(address);
    var victim = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    boolean hasRules = rulesProblem(victim).isEmpty();
    if (hasRules) {
      // A standby takes over at once only after it has verified the rules of the address's family.
      expect.awaitRings(families);
    }
    long wait = hasRules ? 0 : PROOF_MILLIS;
    narrator.step(
        "Power off " + victim + ", which answers for " + address + " and has one of its pods");
    if (!hasRules) {
      narrator.say("Without the node rules, the takeover waits 5 s for the node to come back.");
    }
    long since = System.nanoTime();
    var requests = lab.client().start(ProbeSpec.tcp(address, PORT));
    var questions = lab.client().start(ProbeSpec.neighbor(address));
    lab.client().whoHas(address, Duration.ofMillis(500));
    long off = lab.powerOff(victim);
    var newOwner = OwnerFailure.awaitTakeover(lab, address, victim);
    Sleep.until(off + AFTERWARDS.plusMillis(wait).toNanos());
    double gap = questions.stop().longestGapMillis();
    var answers = lab.client().answers(address, since);
    var powerOff = PowerOffReport.of(answers, gap, victim.host().addresses().mac(), off);
    reportAddress(newOwner, answers, powerOff, wait + OUTAGE_LIMIT_MILLIS);
    reportRequests(requests.stop(), off, wait + USERS_LIMIT_MILLIS);
    narrator.kubectl(lab, "get", "svc");
    return victim;
  }

  private void powerOn(Node victim, String address) {
    var newOwner = lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    narrator.say("Power on %s.", victim);
    lab.powerOn(victim);
    expect.awaitMembers(2);
    awaitSettled(address, newOwner);
    narrator.say("It is back; %s stays with %s.", address, newOwner);
  }

  private void reportAddress(
      Node newOwner, AnswerReport answers, PowerOffReport powerOff, double limitMillis) {
    narrator.say(
        "%s answers now. The address was away for %.0f ms, as a client saw it that asked for it"
            + " every 5 ms.",
        newOwner, powerOff.outageMillis());
    narrator.say(
        "By the frames: %d move, %.0f ms with two answerers.",
        answers.moves(), answers.doubleAnsweredMillis());
    if (powerOff.staleMillis() > 0) {
      narrator.say(
          "%s was standing in for the other speaker, as it does after a stall, and gave out the"
              + " dead node's MAC address for %.0f ms.",
          newOwner, powerOff.staleMillis());
    }
    if (powerOff.outageMillis() > limitMillis) {
      throw new LabException(
          "the address was dark for " + Math.round(powerOff.outageMillis()) + " ms");
    }
  }

  private void reportRequests(ProbeResult requests, long off, double limitMillis) {
    double lastLost = Math.max(0, (requests.lastLost() - off) / 1e6);
    narrator.say(
        "A client that opened the page every 5 ms lost %d of %d requests%s.",
        requests.lost(),
        requests.sent(),
        requests.lost() == 0
            ? ""
            : String.format(
                Locale.ROOT,
                ", the last one %.1f s after the power went; all later ones arrived",
                lastLost / 1000));
    if (lastLost > limitMillis) {
      throw new LabException("Services still send connections to the pod of the dead node");
    }
  }

  private void ipv6() {
    narrator.step("The same over IPv6");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "ipv6/");
    awaitServed("nginx-v6", "fd00:192:168:1::210");
    narrator.kubectl(lab, "get", "svc", "nginx-v6");
    page("fd00:192:168:1::210");
  }

  private void dualStack() {
    narrator.step("A Service with both families, configured by custom resources");
    narrator.kubectl(lab, "apply", "-f", SAMPLES + "dual-stack/");
    var addresses = lab.awaitAddresses("default", "nginx-dual", 2, WAIT_TIMEOUT);
    addresses.forEach(address -> expect.awaitPage(address, PORT));
    narrator.kubectl(lab, "get", "svc");
    addresses.forEach(this::page);
  }

  private void awaitServed(String service, String expected) {
    var address = lab.awaitAddress("default", service, WAIT_TIMEOUT);
    if (!address.equals(expected)) {
      throw new LabException("Service " + service + " got " + address + ", not " + expected);
    }
    lab.awaitAnnouncer(address, WAIT_TIMEOUT);
    expect.awaitPage(address, PORT);
  }

  /**
   * Waits, after a node has returned, until both pods serve again and only the new owner answers
   * for the address.
   */
  private void awaitSettled(String address, Node newOwner) {
    Lab.poll(
        "two ready pods",
        WAIT_TIMEOUT,
        () ->
            Optional.of(lab.kubectl("get", "deploy", "nginx").output())
                .filter(text -> text.contains("2/2")));
    Lab.poll(
        newOwner + " alone answering for " + address,
        WAIT_TIMEOUT,
        () -> lab.announcer(address).filter(node -> node == newOwner));
  }
}
