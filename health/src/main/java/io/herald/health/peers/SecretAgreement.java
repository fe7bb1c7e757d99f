package io.herald.health.peers;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import io.herald.actors.replication.MeshSecret;
import io.herald.health.heartbeat.MeshKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that agrees with the other cluster members on a random secret, which signs the
 * heartbeats if no keys are configured for the speakers. Each member proposes a secret through Akka
 * Distributed Data, and the first proposal wins. Without keys, anybody who can connect to the
 * cluster can write that value too, so the actor replaces an invalid one.
 */
public final class SecretAgreement {

  private static final Logger log = LoggerFactory.getLogger(SecretAgreement.class);
  private static final int SECRET_BYTES = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** A message to the {@link SecretAgreement} actor. */
  public sealed interface Command {}

  private record Changed(Optional<MeshKey> secret) implements Command {}

  private record Proposed(Replicator.UpdateResponse<LWWRegister<String>> response)
      implements Command {}

  private SecretAgreement() {}

  /**
   * Creates the actor. Start it only after this node has become a cluster member.
   *
   * @param listener receives the key derived from each agreed secret, on the actor's thread
   */
  public static Behavior<Command> create(Consumer<MeshKey> listener) {
    return Behaviors.setup(
        context ->
            DistributedData.withReplicatorMessageAdapter(
                (ReplicatorMessageAdapter<Command, LWWRegister<String>> replicator) -> {
                  SelfUniqueAddress self =
                      DistributedData.get(context.getSystem()).selfUniqueAddress();
                  replicator.subscribe(MeshSecret.KEY, response -> new Changed(secret(response)));
                  propose(replicator, self);
                  return receive(listener, () -> propose(replicator, self));
                }));
  }

  private static Optional<MeshKey> secret(
      Replicator.SubscribeResponse<LWWRegister<String>> response) {
    return response instanceof Replicator.Changed<LWWRegister<String>> changed
        ? read(changed.get(MeshSecret.KEY).getValue())
        : Optional.empty();
  }

  private static Optional<MeshKey> read(String text) {
    try {
      return Optional.of(MeshKey.derive(HexFormat.of().parseHex(text)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static void propose(
      ReplicatorMessageAdapter<Command, LWWRegister<String>> replicator, SelfUniqueAddress self) {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    String text = HexFormat.of().formatHex(secret);
    replicator.askUpdate(
        replyTo ->
            new Replicator.Update<>(
                MeshSecret.KEY,
                MeshSecret.proposal(self, text),
                new Replicator.WriteAll(TIMEOUT),
                replyTo,
                agreed ->
                    read(agreed.getValue()).isPresent()
                        ? agreed
                        : MeshSecret.replacement(agreed, self, text)),
        Proposed::new);
  }

  private static Behavior<Command> receive(Consumer<MeshKey> listener, Runnable propose) {
    return Behaviors.receive(Command.class)
        .onMessage(
            Changed.class,
            changed -> {
              changed
                  .secret()
                  .ifPresentOrElse(
                      listener,
                      () -> {
                        log.warn(
                            "the shared secret for signing heartbeats is invalid; proposing a new one");
                        propose.run();
                      });
              return Behaviors.same();
            })
        .onMessage(Proposed.class, proposed -> Behaviors.same())
        .build();
  }
}
