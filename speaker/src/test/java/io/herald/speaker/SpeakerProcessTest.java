package io.herald.speaker;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.speaker.testing.Loopback;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
@Tag("slow")
class SpeakerProcessTest {
  private final Loopback network = new Loopback();

  @Test
  void run_managementPortTaken_failsWithPortSettingAndFix() throws Exception {
    try (var taken = new ServerSocket()) {
      taken.bind(
          new java.net.InetSocketAddress(
              InetAddress.getByName(Loopback.host(1)), network.managementPort()));
      var process = new SpeakerProcess(network.settings(1, 1));

      assertThatThrownBy(process::run)
          .isInstanceOfSatisfying(
              StartException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.UNAVAILABLE))
          .hasMessageContaining(
              "herald.network.management-port: TCP port " + network.managementPort())
          .hasMessageContaining("ss -ltnp");
    }
  }

  @Test
  void run_hostOfAnotherNode_failsNamingTheSetting() {
    var settings = network.settings(Map.of("HERALD_NETWORK_BIND_HOST", "192.0.2.1"), 1, 1);

    assertThatThrownBy(() -> new SpeakerProcess(settings).run())
        .isInstanceOf(StartException.class)
        .hasMessageContaining(
            "herald.network.host: 192.0.2.1 is not on any interface of this node");
  }

  @Test
  void run_partFailsBeforeTheFirstUp_isAFailedStartWithTheCause() {
    var settings = network.settings("akka.cluster.sharding.rebalance-interval = never", 1, 1);

    assertThatThrownBy(() -> new SpeakerProcess(settings).run())
        .isInstanceOfSatisfying(
            StartException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.SOFTWARE))
        .hasMessageContaining("cannot start: the actor announcers failed")
        .hasMessageContaining("rebalance-interval");
  }

  @Test
  void stop_anActorIsStuck_stillTerminates() throws Exception {
    var never = new CountDownLatch(1);
    try (var speaker = new SpeakerThread(network.settings(1, 1))) {
      await().until(() -> speaker.system().isPresent());
      block(speaker.system().orElseThrow(), never);
    } finally {
      never.countDown();
    }
  }

  /** On an overloaded node, an actor system takes longer to terminate than Akka waits. */
  @Test
  void rejoin_actorSystemEndsLate_theNextOneStarts() throws Exception {
    var late = new CountDownLatch(1);
    var settings =
        network.settings(
            "akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 100ms", 1, 1);
    try (var speaker = new SpeakerThread(settings)) {
      try {
        await().until(() -> speaker.up().size() == 1);
        var first = speaker.system().orElseThrow();
        block(first, late);
        speaker
            .process()
            .rejoin(Set.of(new Address("akka", "herald", Loopback.host(2), 1)), "test");
        await().until(() -> Cluster.get(first).isTerminated());
        await().during(3, TimeUnit.SECONDS).until(() -> speaker.failure() == null);

        late.countDown();

        await().until(() -> speaker.system().filter(next -> next != first).isPresent());
      } finally {
        late.countDown();
      }
    }
  }

  /** Keeps the actor system from ending until the latch opens. */
  private static void block(ActorSystem<?> system, CountDownLatch until)
      throws InterruptedException {
    var reached = new CountDownLatch(1);
    ActorRef<String> stuck =
        system.systemActorOf(
            Behaviors.receiveMessage(
                message -> {
                  reached.countDown();
                  until.await();
                  return Behaviors.same();
                }),
            "stuck",
            DispatcherSelector.blocking());
    stuck.tell("wait");
    assertThat(reached.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void stop_beforeRun_endsAtOnce() {
    var process = new SpeakerProcess(network.settings(1, 1));
    process.stop("test");

    process.run();

    assertThat(process.system()).isEmpty();
  }
}
