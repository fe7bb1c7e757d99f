package io.herald.lab.bench.speakers;

import io.herald.lab.Checkout;
import io.herald.lab.DaemonSetPods;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.ServiceUsers;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.bench.BenchLabs;
import io.herald.lab.bench.Report;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A lab with a speaker and a web server on each node. The speakers find each other through the API
 * server, as they do in pods. Not thread-safe.
 */
final class SpeakerLab implements AutoCloseable {

  /** Dozens of JVMs that start on a few cores need minutes. */
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  static final int MAX_ADDRESSES = 5000;

  private static final String DAEMON_SET = "manifests/base/daemonset.yaml";
  private static final int STARTED_TOGETHER = 3;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final Lab lab;
  private final String name;
  private final Workload workload;
  private final SlowClock clock;
  private final List<String> addresses = new ArrayList<>();
  private int services;

  /** How the speakers of a lab run. */
  record Setup(boolean nodeRules, SlowClock clock) {
    static final Setup PLAIN = new Setup(false, SlowClock.REAL_TIME);
  }

  private SpeakerLab(Lab lab, String name, SlowClock clock) {
    this.lab = lab;
    this.name = name;
    this.clock = clock;
    workload = new Workload(lab);
  }

  /**
   * Creates the nodes and pods, but starts no speaker.
   *
   * @param name the name of the folder next to the report in which the logs are kept
   */
  static SpeakerLab open(String name, int nodes, Setup setup) {
    var environment = new HashMap<>(setup.clock().environment());
    environment.put("HERALD_DISCOVERY_METHOD", "kubernetes");
    environment.put("HERALD_NODE_RULES_ENABLED", Boolean.toString(setup.nodeRules()));
    var options = BenchLabs.wideLan(nodes);
    return BenchLabs.start(
        options
            .withSpeakerEnvironment(environment)
            .withNodeGrace(setup.clock().real(options.nodeGrace()))
            .withoutSpeakers(),
        lab -> {
          var speakers = new SpeakerLab(lab, name, setup.clock());
          speakers.workload.pool("10.20.100.0-10.20.139.255");
          speakers.workload.pods(TIMEOUT);
          speakers.workload.sparePod(lab.nodes().get(0));
          // Without the DaemonSet, a speaker that stops concludes that Herald is being removed.
          lab.kubectl("apply", "-n", "herald-system", "-f", Checkout.file(DAEMON_SET).toString())
              .orThrow(DAEMON_SET);
          new DaemonSetPods().create(lab.api(), lab.nodes());
          return speakers;
        });
  }

  Lab lab() {
    return lab;
  }

  SlowClock clock() {
    return clock;
  }

  /** Returns how long to wait for anything, in real time. */
  Duration timeout() {
    return clock.real(TIMEOUT);
  }

  /** Returns the nodes that have power. */
  List<Node> running() {
    return lab.nodes().stream().filter(node -> node.host().powered()).toList();
  }

  int size() {
    return lab.nodes().size();
  }

  Node allocator() {
    return workload.awaitAllocator(timeout());
  }

  /** The addresses of all Services. The first has a pod on every node, the others share one pod. */
  List<String> addresses() {
    return List.copyOf(addresses);
  }

  /** Starts the speakers a few at a time, so that a small machine can handle a lab of any size. */
  void startGradually() {
    for (int i = 0; i < size(); i += STARTED_TOGETHER) {
      var some = lab.nodes().subList(i, Math.min(i + STARTED_TOGETHER, size()));
      some.forEach(node -> lab.speaker(node).start());
      some.forEach(this::awaitReady);
    }
  }

  void awaitReady(Node node) {
    Lab.poll(
        "a ready speaker on " + node,
        timeout(),
        () -> {
          clock.sleep(Duration.ofMillis(200));
          return Optional.of(node).filter(this::isReady);
        });
  }

  /** Creates Services until there are {@code number} of them, and waits for their addresses. */
  void growServices(int number) {
    createServices(number);
    for (int i = addresses.size(); i < number; i++) {
      addresses.add(workload.awaitAddress("service-" + i, timeout()));
    }
  }

  /** Creates Services until there are {@code number} of them. */
  void createServices(int number) {
    for (; services < number; services++) {
      if (services == 0) {
        workload.service("service-0");
      } else {
        // Herald never withdraws the last pod of a Service, so these must not use the same pods.
        workload.spareService("service-" + services);
      }
    }
  }

  /** Waits until the speakers are one ready cluster, and the first Service loses no requests. */
  void awaitServing() {
    if (!awaitOneCluster()) {
      throw new LabException("the speakers did not become one ready cluster; see " + logs());
    }
    awaitOneAnswerEach();
    ServiceUsers.awaitNoLoss(lab.client(), addresses.get(0), Workload.TCP_PORT, timeout());
  }

  /** Waits until exactly one node answers for each address. */
  Census awaitOneAnswerEach() {
    return Lab.poll(
        "one node that answers for each address",
        timeout(),
        () -> Optional.of(Census.take(this)).filter(Census::hasOneAnswerEach));
  }

  Node awaitAnnouncer(String address) {
    var macs = awaitOneAnswerEach().answers().getOrDefault(address, Set.of());
    return lab.nodes().stream()
        .filter(node -> macs.contains(node.host().addresses().mac()))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Waits until the speakers of all nodes with power form one ready cluster. Returns false after
   * the timeout, or if a speaker has exited.
   */
  boolean awaitOneCluster() {
    long start = System.nanoTime();
    while (exited() == 0 && System.nanoTime() - start < timeout().toNanos()) {
      if (agreeOnMembers() && holdsOnAll(this::isReady)) {
        return true;
      }
      clock.sleep(POLL_INTERVAL);
    }
    return false;
  }

  private boolean isReady(Node node) {
    return !ask(node, "/ready").isBlank();
  }

  private boolean agreeOnMembers() {
    var members = members(running().get(0));
    return members.size() == running().size() && holdsOnAll(node -> members(node).equals(members));
  }

  private Set<String> members(Node node) {
    return SpeakerExpectations.membersIn(ask(node, "/cluster/members"));
  }

  private String ask(Node node, String path) {
    return Pages.get(node.namespace(), "http://127.0.0.1:8558" + path, clock.real(REQUEST_TIMEOUT));
  }

  /**
   * Queries all nodes concurrently, because on a busy machine each response takes up to a second.
   */
  private boolean holdsOnAll(Predicate<Node> condition) {
    var answers =
        running().stream()
            .map(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> condition.test(node), task -> new Thread(task).start()))
            .toList();
    return !answers.stream().map(CompletableFuture::join).toList().contains(false);
  }

  /** The number of speakers that are not running although their nodes have power. */
  long exited() {
    return running().stream().filter(node -> !lab.speaker(node).alive()).count();
  }

  /** The number of lines in the logs of all speakers that contain the given text. */
  long logged(String text) {
    long lines = 0;
    for (var log : workload.speakerLogs()) {
      try (var all = Files.lines(log)) {
        lines += all.filter(line -> line.contains(text)).count();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return lines;
  }

  /** The resource usage of each running speaker so far. */
  Map<Node, ProcessUsage> usage() {
    var usage = new LinkedHashMap<Node, ProcessUsage>();
    lab.nodes().stream()
        .filter(node -> lab.speaker(node).alive())
        .forEach(node -> usage.put(node, ProcessUsage.of(lab.speaker(node).pid()).on(clock)));
    return usage;
  }

  private Path logs() {
    return Report.folder().resolve(name);
  }

  @Override
  public void close() {
    try (lab) {
      KeptLogs.copy(lab.folder(), logs());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep the logs", e);
    }
  }
}
