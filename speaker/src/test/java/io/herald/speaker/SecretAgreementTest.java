package io.herald.speaker;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.replication.MeshSecret;
import io.herald.speaker.testing.Loopback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When the speakers have no keys, any client that can connect can write the secret that signs their
 * heartbeats.
 */
@Tag("actors")
@Tag("slow")
class SecretAgreementTest {

  /**
   * Such a value must not terminate the actor system, because the next one would read it again from
   * its file.
   */
  @ParameterizedTest
  @ValueSource(strings = {"no hexadecimal", "", "0102"})
  void invalidSecret_isReplaced_andNoActorSystemTerminates(String text) {
    Loopback network = new Loopback();
    try (var speaker = new SpeakerThread(network.settings(1, 1))) {
      await().until(() -> speaker.up().size() == 1);
      var system = speaker.system().orElseThrow();
      await().until(() -> secret(system).length() == 64);

      var data = DistributedData.get(system);
      data.replicator()
          .tell(
              new Replicator.Update<LWWRegister<String>>(
                  MeshSecret.KEY,
                  MeshSecret.proposal(data.selfUniqueAddress(), text),
                  Replicator.writeLocal(),
                  system.ignoreRef(),
                  agreed -> MeshSecret.replacement(agreed, data.selfUniqueAddress(), text)));

      await().until(() -> secret(system).length() == 64);
      assertThat(speaker.system()).contains(system);
      assertThat(speaker.up()).hasSize(1);
    }
  }

  /** Returns the secret; empty while there is none. */
  private static String secret(ActorSystem<?> system) {
    return AskPattern.<Replicator.Command, Replicator.GetResponse<LWWRegister<String>>>ask(
            DistributedData.get(system).replicator(),
            replyTo -> new Replicator.Get<>(MeshSecret.KEY, Replicator.readLocal(), replyTo),
            TIMEOUT,
            system.scheduler())
        .thenApply(
            response ->
                response instanceof Replicator.GetSuccess<LWWRegister<String>> found
                    ? found.get(MeshSecret.KEY).getValue()
                    : "")
        .toCompletableFuture()
        .join();
  }
}
