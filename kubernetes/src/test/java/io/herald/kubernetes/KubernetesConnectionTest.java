package io.herald.kubernetes;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.api.Event;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watch, status, events and Lease together, over real HTTP. */
@Tag("io")
@Tag("slow")
class KubernetesConnectionTest {

  private static final String LEASES = "/apis/coordination.k8s.io/";
  private static final String STATE =
      "/apis/metallb.io/v1beta1/namespaces/herald-system/configurationstates/controller";
  private static final ServiceKey NGINX = new ServiceKey("default", "nginx");

  private FakeApiServer server;
  private KubernetesConnection connection;
  private final RecordingListener listener = new RecordingListener();

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    server = new FakeApiServer();
    connection =
        KubernetesConnection.open(
            KubernetesSettings.of(Objects.NAMESPACE, "node-a")
                .withKubeconfig(server.kubeconfig(directory)));
  }

  @AfterEach
  void close() {
    connection.close();
    server.close();
  }

  @Test
  void endToEnd_configMapAndService_addressIsWrittenAndSeenAgain() throws Exception {
    server.put(Objects.CONFIG_MAPS + "config", Objects.configMap(Objects.SAMPLE));
    server.put(Objects.NODES + "node-a", Objects.node("node-a"));
    server.put(Objects.SERVICES + "nginx", Objects.service("nginx"));
    connection.watch(listener);

    ClusterSnapshot snapshot = listener.await(s -> s.services().containsKey(NGINX));
    assertThat(snapshot.configuration().orElseThrow().pool("default")).isPresent();
    assertThat(snapshot.problems()).isEmpty();

    IpAddress address = IpAddress.parse("192.168.1.210");
    StatusResult result =
        connection
            .writeStatus(
                new StatusUpdate(
                    snapshot.services().get(NGINX), List.of(address), Optional.of("default")))
            .toCompletableFuture()
            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(result).isInstanceOf(StatusResult.Written.class);
    ClusterSnapshot after =
        listener.await(s -> s.services().get(NGINX).ingress().equals(List.of(address)));
    assertThat(after.services().get(NGINX).annotations())
        .containsEntry("metallb.io/ip-allocated-from-pool", "default");

    connection.publish(
        new Event(
            after.services().get(NGINX).ref(),
            Event.Type.NORMAL,
            "IPAllocated",
            "Assigned IP [\"192.168.1.210\"]",
            Event.ALLOCATOR,
            "node-a"));
    Awaitility.await().until(() -> server.all("/api/v1/namespaces/default/events/").size() == 1);

    assertThat(listener.overlaps).hasValue(0);
  }

  /** An allocator that cannot work reports its failure this way. */
  @Test
  void publish_standalone_eventExistsWhenItReturns(@TempDir Path directory) throws Exception {
    KubernetesSettings settings =
        KubernetesSettings.of(Objects.NAMESPACE, "node-a")
            .withKubeconfig(server.kubeconfig(directory));
    KubernetesConnection.publish(
        settings,
        new Event(
            new ObjectRef("coordination.k8s.io/v1", "Lease", Objects.NAMESPACE, "l", ""),
            Event.Type.WARNING,
            "AllocatorFailed",
            "why",
            Event.ALLOCATOR,
            "node-a"));
    assertThat(server.all("/api/v1/namespaces/herald-system/events/"))
        .singleElement()
        .satisfies(event -> assertThat(event.toString()).contains("AllocatorFailed", "why"));
  }

  @Test
  void lease_contended_isAcquiredWithTermOne() {
    List<Long> terms = contend(connection);
    assertThat(terms).containsExactly(1L);
    Awaitility.await().until(connection.lease()::isHeld);
  }

  /** Waits until the Lease is held, and returns the terms gained, with -1 for each loss. */
  private static List<Long> contend(KubernetesConnection contender) {
    List<Long> terms = new CopyOnWriteArrayList<>();
    contender
        .lease()
        .contend(
            new AllocatorLease.Listener() {
              @Override
              public void onAcquired(long term) {
                terms.add(term);
              }

              @Override
              public void onLost(String reason) {
                terms.add(-1L);
              }
            });
    Awaitility.await().until(() -> !terms.isEmpty());
    return terms;
  }

  /** A write without the fence would get the usual timeout, which outlasts the Lease. */
  @Test
  void reports_mustEndBeforeTheLeaseExpires() {
    server.put(Objects.POOLS + "pool", Objects.pool("pool", "192.168.1.0/24"));
    contend(connection);

    connection.report(
        new StatusReport(
            Set.of(), Set.of(), Map.of("pool", new PoolStatus(1, 0, 255, 0, NetworkState.NONE))));
    connection.reportConfiguration(new ConfigurationReport(Set.of(), Set.of(), List.of()));

    Awaitility.await()
        .until(() -> server.count("PATCH", "/pool/status") > 0 && server.get(STATE) != null);
    assertThat(server.requests)
        .filteredOn(
            request -> !request.method().equals("GET") && !request.path().startsWith(LEASES))
        .extracting(request -> Long.parseLong(request.query().get("timeout").replace("ms", "")))
        .allSatisfy(
            millis ->
                assertThat(Duration.ofMillis(millis))
                    .isLessThan(LeaseSettings.heldBy("node-a").duration()));
  }

  /** A write is sent after the previous request arrived, however slow this machine is. */
  @Test
  void writesNearTheEndOfAnUnrenewedLease_areAbandonedBeforeAnotherCanTakeIt(
      @TempDir Path directory) throws Exception {
    Duration leaseDuration = Duration.ofSeconds(5);
    StatusUpdate update = updateOfNginx();
    AtomicLong renewed = new AtomicLong();
    AtomicLong previous = new AtomicLong();
    CountDownLatch over = new CountDownLatch(1);
    List<Duration> heldUntil = new CopyOnWriteArrayList<>();
    server.interceptor =
        request -> {
          long now = System.nanoTime();
          if (request.path().contains("/leases")) {
            if (request.method().equals("GET")) {
              return null;
            }
            // Renewals succeed until the first write arrives, however long that takes.
            if (!heldUntil.isEmpty()) {
              return Answer.status(500, "no leader");
            }
            renewed.set(now);
            return null;
          }
          if (!request.method().equals("PATCH")) {
            return null;
          }
          long sentAfter = Math.max(previous.getAndSet(now), renewed.get());
          String timeout = request.query().getOrDefault("timeout", "60000ms");
          heldUntil.add(
              Duration.ofNanos(sentAfter - renewed.get())
                  .plusMillis(Long.parseLong(timeout.replace("ms", ""))));
          if (Duration.ofNanos(now - renewed.get()).compareTo(Duration.ofMillis(3200)) < 0) {
            return Answer.status(429, "slow down");
          }
          awaitQuietly(over);
          return null;
        };
    LeaseSettings lease =
        new LeaseSettings(
            "herald-allocator",
            "node-a",
            leaseDuration,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1));
    try (KubernetesConnection holder = open(directory, "node-a", lease)) {
      contend(holder);
      while (heldUntil.isEmpty() || holder.lease().isHeld()) {
        holder.writeStatus(update).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      assertThat(heldUntil)
          .as("how long the server was asked to try")
          .isNotEmpty()
          .allSatisfy(end -> assertThat(end).isLessThan(leaseDuration));
    } finally {
      over.countDown();
    }
  }

  private KubernetesConnection open(Path directory, String node, LeaseSettings lease)
      throws Exception {
    return KubernetesConnection.open(
        KubernetesSettings.of(Objects.NAMESPACE, node)
            .withKubeconfig(server.kubeconfig(directory))
            .withLease(lease));
  }

  private static LeaseSettings quickLease(String node) {
    return new LeaseSettings(
        "herald-allocator",
        node,
        Duration.ofSeconds(2),
        Duration.ofMillis(50),
        Duration.ofMillis(500));
  }

  /**
   * Returns the configuration that the next allocator finds, if the given action runs before it
   * starts.
   */
  private Optional<Configuration> foundByTheNext(Path directory, Runnable meanwhile)
      throws Exception {
    try (KubernetesConnection first = open(directory, "node-a", quickLease("node-a"))) {
      contend(first);
      first.watch(listener);
      listener.await(s -> s.configuration().isPresent());
      Awaitility.await()
          .until(() -> server.all(LEASES).get(0).toString().contains("configuration-source"));
      first.reportConfiguration(new ConfigurationReport(Set.of(), Set.of(), List.of()));
      Awaitility.await().until(() -> server.get(STATE) != null);
    }
    meanwhile.run();
    RecordingListener hears = new RecordingListener();
    try (KubernetesConnection next = open(directory, "node-b", quickLease("node-b"))) {
      contend(next);
      next.watch(hears);
      ClusterSnapshot decided =
          hears.await(s -> s.configuration().isPresent() || !s.problems().isEmpty());
      return decided.configuration();
    }
  }

  @Test
  void lastPoolDeletedBetweenTwoAllocators_theNextFindsAnEmptyConfiguration(@TempDir Path directory)
      throws Exception {
    server.put(Objects.POOLS + "pool", Objects.pool("pool", "192.168.1.0/24"));
    Optional<Configuration> found =
        foundByTheNext(directory, () -> server.delete(Objects.POOLS + "pool"));
    assertThat(found.orElseThrow().pools()).isEmpty();
  }

  /** An upgrade that replaces the speakers may replace the definitions as well. */
  @Test
  void definitionsReplacedBetweenTwoAllocators_theNextTouchesNothing(@TempDir Path directory)
      throws Exception {
    server.put(Objects.POOLS + "pool", Objects.pool("pool", "192.168.1.0/24"));
    Optional<Configuration> found =
        foundByTheNext(
            directory,
            () -> {
              server.delete(Objects.POOLS + "pool");
              server.delete(STATE);
            });
    assertThat(found).isEmpty();
  }

  @Test
  void configMapDeletedBetweenTwoAllocators_theNextTouchesNothing(@TempDir Path directory)
      throws Exception {
    server.put(Objects.CONFIG_MAPS + "config", Objects.configMap(Objects.SAMPLE));
    Optional<Configuration> found =
        foundByTheNext(directory, () -> server.delete(Objects.CONFIG_MAPS + "config"));
    assertThat(found).isEmpty();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private StatusUpdate updateOfNginx() throws Exception {
    server.put(Objects.SERVICES + "nginx", Objects.service("nginx"));
    connection.watch(listener);
    Service nginx = listener.await(s -> s.services().containsKey(NGINX)).services().get(NGINX);
    return new StatusUpdate(nginx, List.of(IpAddress.parse("192.0.2.1")), Optional.of("p"));
  }

  @Test
  void close_whileAWriteGetsNoResponse_letsTheLeaseExpire() throws Exception {
    StatusUpdate update = updateOfNginx();
    contend(connection);
    CountDownLatch over = new CountDownLatch(1);
    server.interceptor =
        request -> {
          if (request.method().equals("PATCH")) {
            awaitQuietly(over);
          }
          return null;
        };
    connection.writeStatus(update);
    Awaitility.await().until(() -> server.count("PATCH", "/status") == 1);
    connection.close();
    over.countDown();
    assertThat(connection.lease().isHeld()).isFalse();
    assertThat(server.all(LEASES).get(0).toString()).contains("\"holderIdentity\":\"node-a\"");
  }
}
