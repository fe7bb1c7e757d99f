package io.herald.allocator;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.KubernetesApi;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests gaining and losing the Lease in quick succession. */
@Tag("actors")
@Tag("slow")
class AllocatorSupervisorTest {

  /** A child actor does not run until its parent has processed its pending messages. */
  private static final Config ONE_THREAD =
      ConfigFactory.parseString(
          "akka.actor.default-dispatcher.fork-join-executor"
              + " { parallelism-min = 1, parallelism-max = 1 }");

  private final List<AllocatorStatus> statuses = new CopyOnWriteArrayList<>();
  private final AllocatorHealth health = new AllocatorHealth();
  private FakeApiServer server;
  private TestSpeaker speaker;

  @BeforeEach
  void start() {
    server = new FakeApiServer(0, "192.0.2.10-192.0.2.19", "n1");
    speaker = TestSpeaker.start("n1", null, ONE_THREAD);
  }

  @AfterEach
  void stop() {
    speaker.stop();
  }

  /** Called as soon as the allocator contends, before it receives any message. */
  private void takeTheLeaseAwayAtFirst(AllocatorStatus status) {
    if (statuses.isEmpty()) {
      server.seizeLease();
      server.settle();
    }
    statuses.add(status);
  }

  @Test
  void lostBeforeTheTermHasBegun_termLeavesTheNextConnectionAlone() {
    speaker.kit.spawn(
        AllocatorSupervisor.create(
            TestSpeaker.SETTINGS,
            new AllocatorPorts(
                () -> server.connect("n1"),
                this::takeTheLeaseAwayAtFirst,
                health,
                TestSpeaker.PROXIES,
                Set::of)));
    await().until(() -> server.opened.size() == 2);
    await().until(() -> server.opened.get(0).isClosed());
    assertThat(server.opened.get(1).isWatching()).as("does not hold the Lease").isFalse();

    server.release();

    await().until(() -> server.opened.get(1).isWatching());
    await()
        .untilAsserted(
            () ->
                assertThat(statuses.get(statuses.size() - 1))
                    .returns(true, AllocatorStatus::holding)
                    .returns(server.term(), AllocatorStatus::term));
    assertThat(server.opened).as("no term has failed").hasSize(2);
    assertThat(health.failures()).isZero();
  }

  @Test
  void allocatorThatEndedWithItsElector_doesNotCountAsStuck() {
    var now = new AtomicLong();
    var lasting = new AllocatorHealth(now::get);
    var ports =
        new AllocatorPorts(
            () -> server.connect("n1"), statuses::add, lasting, TestSpeaker.PROXIES, Set::of);
    var elector = speaker.kit.spawn(Elector.create(TestSpeaker.SETTINGS, ports, acting -> {}));
    await().until(() -> !statuses.isEmpty());

    speaker.kit.stop(elector, TIMEOUT);
    now.set(AllocatorHealth.HEARTBEAT_TIMEOUT.multipliedBy(2).toNanos());

    assertThat(lasting.problem()).isEmpty();
  }

  private ActorRef<AllocatorCommand> allocate(Supplier<KubernetesApi> api) {
    return speaker.kit.spawn(
        AllocatorSupervisor.create(
            TestSpeaker.SETTINGS,
            new AllocatorPorts(api, statuses::add, health, TestSpeaker.PROXIES, Set::of)));
  }

  /**
   * This happens after an etcd restore. Otherwise two allocators could create plans with the same
   * version, and either might win.
   */
  @Test
  void leaseWithALowerNumberThanThePlan_getsAHigherOne() {
    FakeApiServer before = new FakeApiServer(50, "192.0.2.10-192.0.2.19", "n1");
    speaker.report("n1");
    before.apply(ServiceBuilder.service("web"));
    ActorRef<AllocatorCommand> first =
        speaker.kit.spawn(
            AllocatorSupervisor.create(
                TestSpeaker.SETTINGS,
                new AllocatorPorts(
                    () -> before.connect("n1"),
                    statuses::add,
                    health,
                    TestSpeaker.PROXIES,
                    Set::of)));
    await().until(() -> speaker.plan().assignments().size() == 1);
    assertThat(speaker.plan().version().term()).isEqualTo(51);
    speaker.kit.stop(first);

    server.apply(ServiceBuilder.service("web"));
    server.apply(ServiceBuilder.service("other"));
    allocate(() -> server.connect("n1"));

    await().until(() -> speaker.plan().assignments().size() == 2);
    assertThat(speaker.plan().version().term()).isEqualTo(52);
    assertThat(server.term()).isEqualTo(52);
    assertThat(health.failures()).isZero();
  }

  @Test
  void leaseCannotBeWritten_plansUntilAnotherSpeakerDoes_andAllocatesOnceItCan() {
    speaker.report("n1");
    server.refuseLease();
    server.apply(ServiceBuilder.service("web").assigned("default", "192.0.2.10"));
    server.apply(ServiceBuilder.service("new"));
    ActorRef<AllocatorCommand> allocator = allocate(() -> server.connect("n1"));

    await().until(() -> speaker.plan().assignments().size() == 1);
    assertThat(server.written).isEmpty();

    allocator.tell(new AllocatorSupervisor.Precedence(true));
    await().until(() -> !server.opened.get(0).isWatching());
    assertThat(statuses.get(statuses.size() - 1).planning()).isFalse();

    server.release();
    await().until(() -> speaker.plan().assignments().size() == 2);
    assertThat(server.opened).hasSize(1);
    assertThat(health.failures()).isZero();
  }

  /** This happens when the image lacks a part of the runtime, or the credentials cannot be read. */
  @Test
  void connectionRepeatedlyFailsToOpen_isAProblemThatNamesTheCause() {
    allocate(
        () -> {
          throw new IllegalStateException("no such module");
        });
    await()
        .untilAsserted(
            () ->
                assertThat(health.problem())
                    .isEqualTo("the allocator keeps failing: no such module"));
    assertThat(health.failures()).isGreaterThanOrEqualTo(AllocatorHealth.MAX_FAILURES);
  }

  /** Akka would terminate the process on this error, which would stop every announcement. */
  @Test
  void virtualMachineError_countsAsAnOrdinaryFailure() {
    allocate(
        () -> {
          throw new NoClassDefFoundError("java/util/random/RandomGenerator");
        });
    await().until(() -> health.failures() >= 2);
  }

  @Test
  void brokenConnection_isReplacedAndCountsAsAFailure() {
    allocate(() -> server.connect("n1"));
    await().until(() -> server.opened.get(0).isWatching());

    server.opened.get(0).problem = "herald-snapshots has ended";

    await().until(() -> server.opened.size() == 2 && server.opened.get(1).isWatching());
    assertThat(server.opened.get(0).isClosed()).isTrue();
    assertThat(health.failures()).isEqualTo(1);
    assertThat(health.problem()).as("once is no problem").isEmpty();
  }

  @Test
  void termThatFails_isCountedWithItsCause() {
    allocate(() -> server.connect("n1"));
    await().until(() -> server.opened.get(0).isWatching());
    server.opened.get(0).failsToReport = true;
    server.apply(ServiceBuilder.service("a"));
    await().until(() -> health.failures() == 1);
    await().until(() -> server.opened.size() == 2);
  }

  @Test
  void speakerThatWaitsForTheLease_reconnectsToReadANewCa() {
    server
        .connect("other")
        .contend(
            new AllocatorLease.Listener() {
              @Override
              public void onAcquired(long term) {}

              @Override
              public void onUncontested() {}

              @Override
              public void onLost(String reason) {}
            });
    allocate(() -> server.connect("n1"));
    await().until(() -> server.opened.size() == 2);
    server.opened.get(1).hasOldCa = true;

    await().until(() -> server.opened.size() == 3);
    assertThat(health.failures()).isZero();
  }
}
