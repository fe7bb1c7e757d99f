package io.herald.kubernetes.lease;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.Logs;
import io.herald.kubernetes.Objects;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("io")
@Tag("slow")
class KubernetesLeaseTest {

  private static final String PATH =
      "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-allocator";

  /**
   * The duration for tests in which a Lease expires. In the other tests, a pause of this machine
   * must not let it expire.
   */
  private static final Duration SHORT = Duration.ofSeconds(1);

  private static final Duration LONG_ENOUGH = Duration.ofHours(1);
  private static final Duration RENEW = Duration.ofMillis(100);
  private static final Duration MARGIN = Duration.ofMillis(200);

  @TempDir Path directory;
  private FakeApiServer server;
  private Duration duration = LONG_ENOUGH;
  private final List<AutoCloseable> opened = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    Awaitility.setDefaultPollInterval(Duration.ofMillis(5));
    server = new FakeApiServer();
  }

  @AfterEach
  void stop() throws Exception {
    server.interceptor = request -> null;
    server.thaw();
    for (AutoCloseable one : opened) {
      one.close();
    }
    server.close();
  }

  private KubernetesLease lease(String identity) throws Exception {
    return lease(identity, RENEW);
  }

  /**
   * Returns a candidate that renews the Lease only when it is woken. It therefore notices no loss,
   * and no renewal races with the release of the Lease.
   */
  private KubernetesLease idleLease(String identity) throws Exception {
    return lease(identity, LONG_ENOUGH.dividedBy(2));
  }

  private KubernetesLease lease(String identity, Duration renew) throws Exception {
    ApiConnection connection = ApiConnection.open(Kubeconfig.at(server.kubeconfig(directory)));
    KubernetesSettings settings =
        KubernetesSettings.of(Objects.NAMESPACE, identity)
            .withLease(new LeaseSettings("herald-allocator", identity, duration, renew, MARGIN));
    KubernetesLease lease = new KubernetesLease(connection, settings, TIMEOUT);
    opened.add(lease);
    return lease;
  }

  private RecordingLeaseListener contend(KubernetesLease lease) {
    RecordingLeaseListener listener = new RecordingLeaseListener();
    lease.contend(listener);
    return listener;
  }

  private RecordingLeaseListener contendUntilLogged(KubernetesLease lease, String text) {
    try (Logs logs = new Logs()) {
      RecordingLeaseListener listener = contend(lease);
      awaitLine(logs, text);
      return listener;
    }
  }

  private static void awaitLine(Logs logs, String text) {
    await().until(() -> logs.lines().stream().anyMatch(line -> line.contains(text)));
  }

  /** The listener is notified shortly after the Lease counts as held. */
  private static void awaitTerm(RecordingLeaseListener listener, long term) {
    await().until(() -> !listener.terms.isEmpty());
    assertThat(listener.terms).containsExactly(term);
  }

  private JsonObject spec() {
    return server.get(PATH).getAsJsonObject("spec");
  }

  private String text(String field) {
    return spec().get(field).getAsString();
  }

  private void putHeldBy(String holder, long transitions, String renewTime) {
    server.put(
        PATH,
        """
        {"metadata":{"name":"herald-allocator"},"spec":{"holderIdentity":"%s",
         "leaseDurationSeconds":%d,"leaseTransitions":%d,"renewTime":"%s","future":1}}
        """
            .formatted(holder, duration.toSeconds(), transitions, renewTime));
  }

  @Test
  void contend_noLease_createsItForTermOneAndRenewsIt() throws Exception {
    KubernetesLease lease = lease("node-a");
    assertThat(lease.isHeld()).isFalse();
    RecordingLeaseListener listener = contend(lease);
    await().until(() -> listener.terms.equals(List.of(1L)));
    assertThat(lease.isHeld()).isTrue();
    assertThat(lease.term()).isEqualTo(1);
    assertThat(text("holderIdentity")).isEqualTo("node-a");
    assertThat(text("leaseDurationSeconds")).isEqualTo("3600");
    String first = text("renewTime");
    assertThat(first).matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
    await().until(() -> !text("renewTime").equals(first));
    assertThat(text("leaseTransitions")).isEqualTo("1");
    assertThat(listener.losses).isEmpty();
  }

  @Test
  void close_holder_releasesAndTheNextNeedNotWait() throws Exception {
    KubernetesLease first = idleLease("node-a");
    contend(first);
    await().until(first::isHeld);
    KubernetesLease second = lease("node-b");
    RecordingLeaseListener listener = contendUntilLogged(second, "waiting for the Lease");
    assertThat(second.isHeld()).isFalse();
    first.close();
    assertThat(first.isHeld()).isFalse();
    awaitTerm(listener, 2L);
  }

  @ParameterizedTest
  @CsvSource({"node-b, 2", "node-b, 1", "node-a, 2"})
  void close_beforeTheLossIsNoticed_leavesTheSuccessorsLease(String successor, long term)
      throws Exception {
    KubernetesLease lease = idleLease("node-a");
    awaitTerm(contend(lease), 1L);
    putHeldBy(successor, term, "2026-11-23T10:00:00.000000Z");
    JsonObject taken = spec().deepCopy();
    assertThat(lease.isHeld()).isTrue();

    lease.close();

    assertThat(spec()).isEqualTo(taken);
  }

  /** The first write acquires the Lease, and the second one renews it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void slowResponse_renewDeadlineCountsFromTheRequest(int slowWrite) throws Exception {
    AtomicInteger writes = new AtomicInteger();
    AtomicLong arrived = new AtomicLong();
    server.interceptor =
        request -> {
          int write = request.method().equals("GET") ? 0 : writes.incrementAndGet();
          if (write == slowWrite) {
            arrived.set(System.nanoTime());
            FakeApiServer.delay(Duration.ofMillis(200));
          }
          return write > slowWrite ? Answer.status(500, "no leader") : null;
        };
    KubernetesLease lease = lease("node-a");
    contend(lease);
    await().until(() -> writes.get() > slowWrite);

    // The clock is read first, so a pause of this thread can only make the sum smaller.
    Duration elapsed = Duration.ofNanos(System.nanoTime() - arrived.get());
    assertThat(elapsed.plus(lease.remainingTime())).isLessThanOrEqualTo(duration.minus(MARGIN));
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void raiseTermAbove_renumbersTheLeaseWithoutLosingIt() throws Exception {
    KubernetesLease lease = lease("node-a");
    lease.raiseTermAbove(20);
    RecordingLeaseListener listener = contend(lease);
    await().until(() -> lease.term() == 21);

    lease.raiseTermAbove(50);

    await().until(() -> lease.term() == 51);
    assertThat(text("leaseTransitions")).isEqualTo("51");
    assertThat(listener.losses).isEmpty();
  }

  @Test
  void writesRefused_leaseIsUncontestedAndNotAProblem_untilAnotherRenewsIt() throws Exception {
    duration = SHORT;
    putHeldBy("dead", 7, "2026-11-23T10:00:00.000000Z");
    refuseWrites();
    KubernetesLease lease = lease("node-a");
    contend(lease);

    // A second attempt to write the Lease shows that the first one has failed.
    await().until(() -> server.count("PUT", "/leases/") > 1);
    assertThat(lease.isUncontested()).isTrue();
    assertThat(lease.isHeld()).isFalse();

    AtomicInteger renewals = new AtomicInteger();
    await()
        .until(
            () -> {
              putHeldBy("other", 8, "renewal " + renewals.incrementAndGet());
              return !lease.isUncontested();
            });
  }

  @Test
  void writesRefused_holderKeepsItsTerm_andNoticesWhenAnotherTakesIt() throws Exception {
    duration = SHORT;
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);

    refuseWrites();
    await().until(() -> !lease.isHeld());
    assertThat(lease.term()).isEqualTo(1);
    assertThat(lease.remainingTime()).isZero();

    putHeldBy("node-b", 2, "2026-11-23T10:00:00.000000Z");
    await().until(() -> listener.losses.equals(List.of("it was taken by node-b")));
  }

  @Test
  void holderHasStopped_leaseIsUncontestedAfterOneRead() throws Exception {
    putHeldBy("paused", 7, "2026-11-23T10:00:00.000000Z");
    KubernetesLease lease = lease("node-a");
    AtomicInteger reads = new AtomicInteger();
    server.interceptor = request -> reads.incrementAndGet() > 1 ? Answer.status(500, "down") : null;

    lease.contend(Set.of("paused"), new RecordingLeaseListener());

    await().until(lease::isUncontested);
    assertThat(lease.isHeld()).isFalse();
  }

  private void refuseWrites() {
    server.interceptor =
        request -> request.method().equals("GET") ? null : Answer.status(400, "denied by policy");
  }

  /**
   * Any number can be written to the Lease, and the API server would reject the successor of the
   * largest one.
   */
  @ParameterizedTest
  @CsvSource({"2147483647, 1", "1073741824, 1", "1073741823, 1073741824", "7, 8"})
  void leaseTransitions_howeverLarge_haveANextTerm(int transitions, long term) throws Exception {
    putHeldBy("", transitions, "2026-11-23T10:00:00.000000Z");
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);

    awaitTerm(listener, term);
  }

  @Test
  void note_leftByAHolder_isInheritedByTheNextOnes() throws Exception {
    KubernetesLease first = idleLease("node-a");
    contend(first);
    await().until(first::isHeld);
    assertThat(first.previousConfigurationSource()).isEmpty();
    first.setConfigurationSource("a word");
    first.raiseTermAbove(1);
    await().until(() -> first.term() == 2);
    assertThat(first.previousConfigurationSource()).as("for a restarted watch").isEqualTo("a word");
    first.close();
    KubernetesLease second = idleLease("node-b");
    contend(second);
    await().until(second::isHeld);
    assertThat(second.previousConfigurationSource()).isEqualTo("a word");
    second.close();
    KubernetesLease third = lease("node-c");
    contend(third);
    await().until(third::isHeld);
    assertThat(third.previousConfigurationSource())
        .as("who leaves none passes it on")
        .isEqualTo("a word");
  }

  @Test
  void deadHolder_whoseClockIsFarAhead_isReplacedAfterAFullDurationOnTheLocalClock()
      throws Exception {
    duration = SHORT;
    putHeldBy("dead", 7, "2099-01-01T00:00:00.000000Z");
    long start = System.nanoTime();
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 8L);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(SHORT);
    assertThat(spec().get("future")).as("fields of others stay").isNotNull();
  }

  @Test
  void liveHolder_whoseClockIsFarBehind_isNeverReplaced() throws Exception {
    duration = SHORT;
    AtomicInteger looks = new AtomicInteger();
    // The holder renews before each read, so that no pause of this test lets the Lease expire.
    server.interceptor =
        request -> {
          putHeldBy("slow", 3, "2001-01-01T00:00:00.%06dZ".formatted(looks.incrementAndGet()));
          return null;
        };

    RecordingLeaseListener listener = contend(lease("node-a"));

    await().until(() -> looks.get() > 3 * SHORT.dividedBy(RENEW));
    assertThat(listener.terms).isEmpty();
    assertThat(text("holderIdentity")).isEqualTo("slow");
  }

  @Test
  void ownIdentity_leftByAnEarlierProcess_isTakenAtOnceWithANewTerm() throws Exception {
    putHeldBy("node-a", 4, "2026-11-23T10:00:00.000000Z");
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 5L);
  }

  @Test
  void frozenServer_holderStopsBeforeExpiryAndResumesIfNoOtherTookTheLease() throws Exception {
    duration = SHORT;
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    try (Logs logs = new Logs()) {
      server.freeze();
      Thread.sleep(SHORT.minus(MARGIN).toMillis());
      assertThat(lease.isHeld()).as("held at most until the margin before the end").isFalse();
      awaitLine(logs, "nothing is written until the Lease is renewed again");
    }
    server.thaw();

    await().until(lease::isHeld);
    assertThat(listener.terms).containsExactly(1L);
    assertThat(listener.losses).isEmpty();
    assertThat(text("leaseTransitions")).isEqualTo("1");
  }

  @Test
  void frozenServer_anotherTakesIt_holderHasLostIt() throws Exception {
    duration = SHORT;
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    server.freeze();
    await().until(() -> !lease.isHeld());
    putHeldBy("node-b", 2, "2026-11-23T10:00:00.000000Z");
    server.thaw();
    await().until(() -> listener.losses.size() == 1);
    assertThat(listener.losses.get(0)).contains("taken by node-b");
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void serverFrozenForLong_holderGivesUpAndItsSuccessorTakesItOnce() throws Exception {
    duration = SHORT;
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    server.freeze();
    Thread.sleep(SHORT.minus(MARGIN).toMillis());
    assertThat(lease.isHeld()).as("held at most until the margin before the end").isFalse();
    await().until(() -> listener.losses.size() == 1);
    assertThat(listener.losses.get(0)).contains("the API does not answer");
    assertThat(lease.term()).isZero();
    KubernetesLease successor = lease("node-a");
    RecordingLeaseListener successorListener =
        contendUntilLogged(successor, "cannot determine who holds the Lease");
    server.thaw();
    await().until(successor::isHeld);
    long renewals = server.count("PUT", "/leases/");
    await().until(() -> server.count("PUT", "/leases/") > renewals + 5);
    assertThat(listener.terms).as("who has lost it contends no more").containsExactly(1L);
    assertThat(successorListener.terms).hasSize(1);
    assertThat(successorListener.losses).isEmpty();
    assertThat(text("leaseTransitions")).isEqualTo(successorListener.terms.get(0).toString());
    assertThat(lease.remainingTime()).as("its fence stays closed").isEqualTo(Duration.ZERO);
    assertThat(lease.isContending()).isTrue();
  }

  @Test
  void takenByAnother_isLostAtTheNextRenewal() throws Exception {
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    putHeldBy("thief", 9, "2026-11-23T10:00:00.000000Z");
    await().until(() -> listener.losses.size() == 1);
    assertThat(listener.losses.get(0)).contains("taken by thief");
    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.term()).isZero();
  }

  @Test
  void processWithTheSameIdentity_takesItWithANewTerm_leaseIsLost() throws Exception {
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    putHeldBy("node-a", 2, "2026-11-23T10:00:00.000000Z");
    await().until(() -> listener.losses.size() == 1);
    KubernetesLease successor = lease("node-a");
    RecordingLeaseListener successorListener = contend(successor);
    await().until(() -> successorListener.terms.equals(List.of(3L)));
    assertThat(listener.terms).containsExactly(1L);
  }

  @Test
  void labelSetByAnOperator_onTheLease_isKeptAndHarmless() throws Exception {
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    JsonObject edited = server.get(PATH).deepCopy();
    JsonObject labels = new JsonObject();
    labels.addProperty("team", "net");
    edited.getAsJsonObject("metadata").add("labels", labels);
    server.put(PATH, edited.toString());
    String renewed = text("renewTime");
    await().until(() -> !text("renewTime").equals(renewed));
    assertThat(server.get(PATH).getAsJsonObject("metadata").has("labels")).isTrue();
    assertThat(listener.losses).isEmpty();
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void deletedLease_isLostAndRecreatedByTheSuccessor() throws Exception {
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    server.delete(PATH);
    await().until(() -> listener.losses.size() == 1);
    assertThat(listener.losses.get(0)).contains("deleted");
    assertThat(server.get(PATH)).isNull();
    KubernetesLease successor = lease("node-a");
    contend(successor);
    await().until(successor::isHeld);
    assertThat(listener.terms).containsExactly(1L);
  }

  @Test
  void responseToARenewalIsLost_leaseIsStillHeld() throws Exception {
    KubernetesLease lease = lease("node-a");
    RecordingLeaseListener listener = contend(lease);
    awaitTerm(listener, 1L);
    // The server renews the Lease, but a proxy drops the response, so the holder's resource version
    // is now stale.
    server.interceptor =
        request -> {
          if (request.method().equals("PUT")) {
            server.interceptor = next -> null;
            server.put(PATH, request.body());
            return Answer.status(504, "timeout");
          }
          return null;
        };
    long puts = server.count("PUT", "/leases/");
    await().until(() -> server.count("PUT", "/leases/") > puts + 3);
    assertThat(lease.isHeld()).isTrue();
    assertThat(listener.losses).isEmpty();
  }

  @Test
  void refusedAndUnreachable_areDistinguishedInTheLog() throws Exception {
    server.interceptor = request -> Answer.status(403, "leases are forbidden");
    try (Logs logs = new Logs()) {
      KubernetesLease lease = lease("node-a");
      contend(lease);
      await().until(lease::isForbidden);
      server.interceptor = request -> Answer.status(503, "away");
      await().until(() -> !lease.isForbidden());
      // The state changes before the line is logged.
      await()
          .untilAsserted(
              () ->
                  assertThat(logs.lines())
                      .anyMatch(line -> line.contains("grant get, create and update on leases"))
                      .anyMatch(line -> line.contains("cannot determine who holds the Lease")));
    }
  }

  @Test
  void threeContenders_withAFlakyServer_neverTwoHoldersAndEveryTermOnce() throws Exception {
    duration = SHORT;
    Random random = new Random(7);
    List<KubernetesLease> all = new ArrayList<>();
    Map<String, RecordingLeaseListener> contenders = new HashMap<>();
    List<RecordingLeaseListener> listeners = new ArrayList<>();
    long end = System.nanoTime() + Duration.ofSeconds(6).toNanos();
    int phase = 0;
    while (System.nanoTime() - end < 0 || listeners.stream().allMatch(l -> l.terms.isEmpty())) {
      if (phase++ % 400 == 0) {
        int kind = random.nextInt(3);
        server.thaw();
        server.interceptor = kind == 0 ? request -> Answer.status(503, "away") : request -> null;
        if (kind == 1) {
          server.freeze();
        }
      }
      for (String node : List.of("a", "b", "c")) {
        RecordingLeaseListener current = contenders.get(node);
        if (current == null || !current.losses.isEmpty()) {
          KubernetesLease next = lease(node);
          all.add(next);
          listeners.add(contend(next));
          contenders.put(node, listeners.get(listeners.size() - 1));
        }
      }
      // The time that counting takes is negligible compared with the margin.
      assertThat(all.stream().filter(KubernetesLease::isHeld).count()).isLessThanOrEqualTo(1);
      java.util.concurrent.locks.LockSupport.parkNanos(2_000_000);
    }
    List<Long> terms = listeners.stream().flatMap(l -> l.terms.stream()).toList();

    assertThat(new TreeSet<>(terms)).as("no term twice").hasSize(terms.size());
  }
}
