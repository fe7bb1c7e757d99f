package io.herald.health.peers;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.actors.serialization.HeraldSerializer;
import io.herald.model.plan.Assignment;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeSet;

/**
 * Encodes and decodes a {@link HandOverRequest} as the content of a message on the heartbeat port:
 * one byte that tells it from the messages of {@link ClaimCodec}, and then Akka's form of the
 * request. The names of the Services are left out, because these messages are not encrypted.
 */
final class HandOverCodec {
  private static final byte TYPE = 2;
  private static final String MANIFEST = "H1";

  private final HeraldSerializer serializer;

  HandOverCodec(ActorSystem<?> system) {
    serializer = new HeraldSerializer((ExtendedActorSystem) system.classicSystem());
  }

  static boolean isRequest(byte[] content) {
    return content.length > 0 && content[0] == TYPE;
  }

  byte[] write(HandOverRequest request) {
    Assignment handed = request.assignment();
    Assignment nameless =
        new Assignment(handed.address(), new TreeSet<>(), handed.candidates(), handed.epoch());
    byte[] bytes = serializer.toBinary(new HandOverRequest(nameless, request.replyTo()));
    return ByteBuffer.allocate(1 + bytes.length).put(TYPE).put(bytes).array();
  }

  /**
   * Decodes a message for which {@link #isRequest} holds.
   *
   * @throws IllegalArgumentException if the message is malformed
   */
  HandOverRequest read(byte[] content) {
    try {
      return (HandOverRequest)
          serializer.fromBinary(Arrays.copyOfRange(content, 1, content.length), MANIFEST);
    } catch (NotSerializableException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
