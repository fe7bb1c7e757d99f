package io.herald.lab.kubeproxy;

import io.herald.lab.network.ConntrackTable;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.node.Node;
import io.herald.runtime.threads.CpuThrottle;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Programs every node of a lab. A single change is applied immediately. The changes of a burst are
 * batched, as in the real kube-proxy, which programs a node at most once per second. Each node
 * receives only the differences, in one {@code nft -f} call, so adding a Service costs the same
 * with ten Services as with thousands. Thread-safe.
 */
public final class KubeProxy implements AutoCloseable {
  /** kube-proxy ignores the Services that have this label. */
  public static final String OTHER_PROXY = "service.kubernetes.io/service-proxy-name";

  private static final Logger log = LoggerFactory.getLogger(KubeProxy.class);

  private final List<Node> nodes;
  private final AtomicReference<List<ServicePort>> wanted = new AtomicReference<>(List.of());
  private final Map<String, NftTable> loaded = new ConcurrentHashMap<>();
  private final Set<Node> suspended = new HashSet<>();
  private Set<String> udpEndpoints = Set.of();
  private final CpuThrottle pace = new CpuThrottle(System.nanoTime());
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile long restUntil = System.nanoTime();
  private final ScheduledExecutorService worker =
      Executors.newSingleThreadScheduledExecutor(KubeProxy::daemon);

  /**
   * @param nodes the nodes to program; each is programmed again when it boots
   */
  public KubeProxy(Collection<Node> nodes) {
    this.nodes = List.copyOf(nodes);
    this.nodes.forEach(node -> node.onBoot(() -> resume(node)));
  }

  /** Sets the current Services, and returns immediately. */
  public void update(List<ServicePort> services) {
    if (!services.equals(wanted.getAndSet(List.copyOf(services))) && !due.getAndSet(true)) {
      worker.schedule(this::sync, restUntil - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  /** Returns when every earlier {@link #update} has reached the nodes. */
  public void awaitSynced() {
    await(worker.submit(this::sync));
  }

  /** Stops updating a node's rules until {@link #resume} or the node's next boot. */
  public void suspend(Node node) {
    await(worker.submit(() -> suspended.add(node)));
  }

  /** Works like {@link #suspend}, and also removes the node's rules for all Services. */
  public void removeRules(Node node) {
    await(
        worker.submit(
            () -> {
              suspended.add(node);
              program(node, List.of());
            }));
  }

  /** Programs a node again, and keeps it up to date. */
  public void resume(Node node) {
    await(worker.submit(() -> reload(node)));
  }

  private static void await(Future<?> done) {
    try {
      Patience.get(done, "kube-proxy");
    } catch (ExecutionException e) {
      throw new LabException("kube-proxy: " + e.getCause(), e.getCause());
    }
  }

  private void reload(Node node) {
    suspended.remove(node);
    loaded.remove(node.name());
    program(node, wanted.get());
  }

  private void sync() {
    due.set(false);
    long begun = System.nanoTime();
    var services = wanted.get();
    try {
      programAll(services);
      forgetConnections(services);
    } catch (LabException e) {
      // An interruption here means that the lab is shutting down.
      if (!worker.isShutdown()) {
        throw e;
      }
    } finally {
      long ended = System.nanoTime();
      pace.recordPass(begun, ended - begun, ended);
      restUntil = ended + pace.requiredPause(ended).toNanos();
    }
  }

  /** Programs the nodes concurrently, because real nodes do not wait for each other. */
  private void programAll(List<ServicePort> services) {
    var programmed =
        nodes.stream()
            .filter(node -> !suspended.contains(node))
            .map(
                node ->
                    CompletableFuture.runAsync(
                        () -> program(node, services), task -> daemon(task).start()))
            .toArray(CompletableFuture<?>[]::new);
    await(CompletableFuture.allOf(programmed));
  }

  private static Thread daemon(Runnable task) {
    var thread = new Thread(task, "lab-kube-proxy");
    thread.setDaemon(true);
    return thread;
  }

  private void program(Node node, List<ServicePort> services) {
    var addresses =
        Stream.of(node.host().addresses(), node.host().clusterAddresses())
            .distinct()
            .flatMap(own -> Stream.of(own.ipv4(), own.ipv6()))
            .toList();
    var table = NftRuleset.of(node.name(), addresses, services);
    var before = loaded.get(node.name());
    var commands = before == null ? table.whole() : table.changesFrom(before);
    if (commands.isEmpty()) {
      return;
    }
    try {
      node.namespace().runWithInput(commands, "nft", "-f", "-").orThrow("nft on " + node.name());
      loaded.put(node.name(), table);
    } catch (LabException e) {
      // The node's rules are now unknown, so it gets the whole table next time.
      loaded.remove(node.name());
      // A node that is powered off is programmed when it boots.
      if (node.host().powered() && !worker.isShutdown()) {
        log.warn("{}", e.getMessage());
      }
    }
  }

  /** UDP has no connection teardown, so without this a flow would stick to a removed endpoint. */
  private void forgetConnections(List<ServicePort> services) {
    var now =
        services.stream()
            .filter(service -> service.protocol() == Protocol.UDP)
            .flatMap(service -> service.endpoints().stream())
            .filter(endpoint -> endpoint.ready() || endpoint.serving())
            .map(Endpoint::address)
            .collect(Collectors.toSet());
    var gone = new HashSet<>(udpEndpoints);
    gone.removeAll(now);
    udpEndpoints = now;
    for (var address : gone) {
      var family = address.indexOf(':') >= 0 ? "ipv6" : "ipv4";
      nodes.stream()
          .filter(node -> node.host().powered())
          .forEach(
              node ->
                  new ConntrackTable(node.namespace())
                      .delete("-f", family, "-p", "udp", "--dst-nat", address));
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
