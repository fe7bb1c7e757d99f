package io.herald.lab.control;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.kubeproxy.KubeProxy;
import io.herald.lab.node.Node;
import io.herald.runtime.threads.CpuThrottle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All controllers of the lab, on one thread. Changes that arrive during a round are handled
 * together in the next round, whose delay grows with the amount of work in the previous one. This
 * leaves the CPU to the programs under test. Thread-safe.
 */
public final class Controllers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Controllers.class);
  private static final List<String[]> WATCHED =
      List.of(
          new String[] {"v1", "Pod"},
          new String[] {"v1", "Service"},
          new String[] {"apps/v1", "Deployment"},
          new String[] {"discovery.k8s.io/v1", "EndpointSlice"});

  /** How often a kubelet checks that the status of its Pods still matches what it wrote. */
  private static final Duration KUBELETS_COMPARE = Duration.ofSeconds(10);

  private final ApiServer api;
  private final List<Node> nodes;
  private final KubeProxy proxy;
  private final Duration grace;
  private final Deployments deployments;
  private final Kubelets kubelets;
  private final EndpointSlices slices;
  private final Set<String> ready = ConcurrentHashMap.newKeySet();

  /**
   * The nodes without a working kubelet, each with the {@link System#nanoTime()} at which the
   * kubelet stopped.
   */
  private final Map<Node, Long> silentSince = new ConcurrentHashMap<>();

  private final AtomicBoolean dirty = new AtomicBoolean();
  private final CpuThrottle pace = new CpuThrottle(System.nanoTime());
  private volatile long restUntil = System.nanoTime();
  private final ScheduledExecutorService worker =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            var thread = new Thread(task, "lab-controllers");
            thread.setDaemon(true);
            return thread;
          });

  /**
   * @param reports whether a node's kubelet reaches the API server
   * @param grace how long after a node's power-off the cluster notices (node-monitor-grace-period,
   *     50 s in Kubernetes)
   */
  public Controllers(
      ApiServer api, List<Node> nodes, KubeProxy proxy, Predicate<Node> reports, Duration grace) {
    this.api = api;
    this.nodes = List.copyOf(nodes);
    this.proxy = proxy;
    this.grace = grace;
    this.deployments = new Deployments(api);
    this.kubelets =
        new Kubelets(api, nodes, node -> node.runs() && !silentSince.containsKey(node), reports);
    this.slices = new EndpointSlices(api);
    for (var kind : WATCHED) {
      api.watch(kind[0], kind[1], change -> wake());
    }
    nodes.forEach(this::nodeIsBack);
    long pause = KUBELETS_COMPARE.toMillis();
    worker.scheduleWithFixedDelay(this::compare, pause, pause, TimeUnit.MILLISECONDS);
  }

  /**
   * Records that a node's kubelet has stopped working. The cluster notices after the grace period.
   */
  public void nodeIsSilent(Node node) {
    Long since = silentSince.computeIfAbsent(node, key -> System.nanoTime());
    worker.schedule(
        () -> {
          if (since.equals(silentSince.get(node))) {
            ready.remove(node.name());
            Nodes.write(api, node, false);
            Nodes.markPodsNotReady(api, node);
            wake();
          }
        },
        grace.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  /** Records that a node is up and that its daemons have started. */
  public void nodeIsBack(Node node) {
    silentSince.remove(node);
    worker.execute(
        () -> {
          ready.add(node.name());
          Nodes.write(api, node, true);
          kubelets.begin(node);
          wake();
        });
  }

  private void wake() {
    if (!dirty.getAndSet(true)) {
      try {
        worker.schedule(this::round, restUntil - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        // The lab is shutting down.
      }
    }
  }

  private void compare() {
    try {
      kubelets.compare();
    } catch (RuntimeException e) {
      log.warn("the lab's kubelets: {}", e.toString());
    }
  }

  private void round() {
    dirty.set(false);
    long begun = System.nanoTime();
    try {
      deployments.scale();
      deployments.schedule(
          nodes.stream().filter(node -> ready.contains(node.name())).collect(Collectors.toList()));
      kubelets.sync();
      slices.sync();
      proxy.update(ServicePorts.read(api));
    } catch (RuntimeException e) {
      log.warn("the lab's controllers: {}", e.toString());
      worker.schedule(this::wake, 500, TimeUnit.MILLISECONDS);
    } finally {
      long ended = System.nanoTime();
      pace.recordPass(begun, ended - begun, ended);
      restUntil = ended + pace.requiredPause(ended).toNanos();
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
