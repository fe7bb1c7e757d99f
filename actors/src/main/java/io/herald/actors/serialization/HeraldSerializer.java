package io.herald.actors.serialization;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.ByteString;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.protocol.TakeoverCommand;
import io.herald.actors.serialization.proto.AddressProbed;
import io.herald.actors.serialization.proto.Announced;
import io.herald.actors.serialization.proto.Claims;
import io.herald.actors.serialization.proto.Conflict;
import io.herald.actors.serialization.proto.DeclaredDead;
import io.herald.actors.serialization.proto.Examine;
import io.herald.actors.serialization.proto.Examined;
import io.herald.actors.serialization.proto.Hand;
import io.herald.actors.serialization.proto.HandOk;
import io.herald.actors.serialization.proto.ProbeAddress;
import io.herald.actors.serialization.proto.Withdrawn;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.io.NotSerializableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The Akka serializer for all of Herald's messages between speakers. Thread-safe. */
public final class HeraldSerializer extends SerializerWithStringManifest {

  /**
   * The ID by which Akka finds this serializer for an incoming message. It must never change,
   * because the speakers of every release send it with their messages.
   */
  private static final int IDENTIFIER = 7946;

  private static final byte[] NOTHING = {};

  /**
   * One type of message that this serializer supports.
   *
   * @param manifest the text that identifies the type on the network: letters for the type, and a
   *     digit for the version of its format. Adding a field needs no new version
   */
  private record Kind<T>(String manifest, Class<T> type, Codec<T> codec) {

    byte[] write(Object message) {
      return codec.write(type.cast(message));
    }
  }

  private final ExtendedActorSystem system;
  private final List<Kind<?>> kinds =
      List.of(
          new Kind<>(
              "P1",
              RetiredValue.Plan.class,
              opaque(RetiredValue.Plan::bytes, RetiredValue.Plan::new)),
          new Kind<>(
              "S1",
              RetiredValue.Report.class,
              opaque(RetiredValue.Report::bytes, RetiredValue.Report::new)),
          new Kind<>("H1", AnnouncerCommand.HandOverRequest.class, handOverRequest()),
          new Kind<>("K1", AnnouncerCommand.HandOverDone.class, handOverDone()),
          new Kind<>("A1", AllocatorCommand.Announced.class, announced()),
          new Kind<>("X1", AllocatorCommand.Conflict.class, conflict()),
          new Kind<>("Q1", ProbeRequest.class, probeRequest()),
          new Kind<>("R1", AllocatorCommand.AddressProbed.class, addressProbed()),
          new Kind<>("C1", TakeoverCommand.Claims.class, claims()),
          new Kind<>("N1", PlanPublished.class, only(PlanPublished.NOTICE)),
          new Kind<>("E1", DeadNodeCommand.Examine.class, examine()),
          new Kind<>("F1", DeadNodeCommand.Examined.class, examined()),
          new Kind<>("W1", DeadNodeCommand.Withdrawn.class, withdrawn()),
          new Kind<>("DN1", DeadNodeCommand.DeclaredDead.class, declaredDead()),
          new Kind<>("T1", DeadNodeCommand.TakeBack.class, only(DeadNodeCommand.TakeBack.MARKS)));

  public HeraldSerializer(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return kindOf(message).manifest();
  }

  @Override
  public byte[] toBinary(Object message) {
    return kindOf(message).write(message);
  }

  private Kind<?> kindOf(Object message) {
    return kinds.stream()
        .filter(kind -> kind.type().isInstance(message))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "not a message for other nodes: " + message.getClass()));
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    Kind<?> sent =
        kinds.stream()
            .filter(kind -> kind.manifest().equals(manifest))
            .findFirst()
            .orElseThrow(
                () ->
                    new NotSerializableException(
                        "unknown manifest \"" + manifest + "\": sent by a newer release?"));
    try {
      return sent.codec().read(bytes);
    } catch (IOException | IllegalArgumentException e) {
      NotSerializableException unreadable =
          new NotSerializableException("unreadable message \"" + manifest + "\": " + e);
      unreadable.initCause(e);
      throw unreadable;
    }
  }

  /**
   * Returns the codec for a message type that has only one value. That value is encoded as zero
   * bytes.
   */
  private static <T> Codec<T> only(T message) {
    return new Codec<>(unused -> NOTHING, unused -> message);
  }

  private static <T> Codec<T> opaque(Function<T, ByteString> unwrap, Function<ByteString, T> wrap) {
    return new Codec<>(
        value -> unwrap.apply(value).toByteArray(),
        bytes -> wrap.apply(ByteString.copyFrom(bytes)));
  }

  private Codec<AnnouncerCommand.HandOverRequest> handOverRequest() {
    return Codec.of(
        request ->
            Hand.newBuilder()
                .setAssignment(ProtoMapping.toProto(request.assignment()))
                .setReplyTo(resolver().toSerializationFormat(request.replyTo()))
                .build(),
        Hand.parser(),
        request ->
            new AnnouncerCommand.HandOverRequest(
                ProtoMapping.fromProto(request.getAssignment()),
                resolver().resolveActorRef(request.getReplyTo())));
  }

  private static Codec<AnnouncerCommand.HandOverDone> handOverDone() {
    return Codec.of(
        done -> HandOk.newBuilder().setClaim(ProtoMapping.toProto(done.claim())).build(),
        HandOk.parser(),
        done -> new AnnouncerCommand.HandOverDone(ProtoMapping.fromProto(done.getClaim())));
  }

  private static Codec<AllocatorCommand.Announced> announced() {
    return Codec.of(
        announced ->
            Announced.newBuilder()
                .setClaim(ProtoMapping.toProto(announced.claims().get(0)))
                .addAllFurther(
                    announced.claims().stream().skip(1).map(ProtoMapping::toProto).toList())
                .build(),
        Announced.parser(),
        announced ->
            new AllocatorCommand.Announced(
                Stream.concat(Stream.of(announced.getClaim()), announced.getFurtherList().stream())
                    .map(ProtoMapping::fromProto)
                    .toList()));
  }

  private static Codec<AllocatorCommand.Conflict> conflict() {
    return Codec.of(
        conflict ->
            Conflict.newBuilder()
                .setAddress(ProtoMapping.toProto(conflict.address()))
                .setNode(conflict.node())
                .setLink(conflict.link())
                .setMac(conflict.mac().value())
                .setAnnounced(conflict.announced())
                .build(),
        Conflict.parser(),
        conflict ->
            new AllocatorCommand.Conflict(
                ProtoMapping.fromProto(conflict.getAddress()),
                conflict.getNode(),
                conflict.getLink(),
                new MacAddress(conflict.getMac()),
                conflict.getAnnounced()));
  }

  private Codec<ProbeRequest> probeRequest() {
    return Codec.of(
        request ->
            ProbeAddress.newBuilder()
                .setAddress(ProtoMapping.toProto(request.address()))
                .setNode(request.node())
                .setLink(request.link())
                .setRound(request.round())
                .setReplyTo(resolver().toSerializationFormat(request.replyTo()))
                .build(),
        ProbeAddress.parser(),
        request ->
            new ProbeRequest(
                ProtoMapping.fromProto(request.getAddress()),
                request.getNode(),
                request.getLink(),
                request.getRound(),
                resolver().resolveActorRef(request.getReplyTo())));
  }

  private static Codec<AllocatorCommand.AddressProbed> addressProbed() {
    return Codec.of(
        probed ->
            AddressProbed.newBuilder()
                .setAddress(ProtoMapping.toProto(probed.address()))
                .setNode(probed.node())
                .setLink(probed.link())
                .setRound(probed.round())
                .setSilent(probed.holder().isEmpty())
                .setMac(probed.holder().map(MacAddress::value).orElse(0L))
                .build(),
        AddressProbed.parser(),
        probed ->
            new AllocatorCommand.AddressProbed(
                ProtoMapping.fromProto(probed.getAddress()),
                probed.getNode(),
                probed.getLink(),
                probed.getRound(),
                probed.getSilent()
                    ? Optional.empty()
                    : Optional.of(new MacAddress(probed.getMac()))));
  }

  private static Codec<TakeoverCommand.Claims> claims() {
    return Codec.of(
        claims ->
            Claims.newBuilder()
                .addAllClaims(claims.claims().stream().map(ProtoMapping::toProto).toList())
                .build(),
        Claims.parser(),
        claims ->
            new TakeoverCommand.Claims(
                claims.getClaimsList().stream().map(ProtoMapping::fromProto).toList()));
  }

  private Codec<DeadNodeCommand.Examine> examine() {
    return Codec.of(
        examine ->
            Examine.newBuilder()
                .setNode(examine.node())
                .setKubelet(examine.kubelet())
                .setReplyTo(resolver().toSerializationFormat(examine.replyTo()))
                .build(),
        Examine.parser(),
        examine ->
            new DeadNodeCommand.Examine(
                examine.getNode(),
                examine.getKubelet(),
                resolver().resolveActorRef(examine.getReplyTo())));
  }

  private static Codec<DeadNodeCommand.Examined> examined() {
    return Codec.of(
        examined ->
            Examined.newBuilder()
                .setNode(examined.node())
                .setVoter(examined.voter())
                .setAlive(examined.alive())
                .build(),
        Examined.parser(),
        examined ->
            new DeadNodeCommand.Examined(
                examined.getNode(), examined.getVoter(), examined.getAlive()));
  }

  private static Codec<DeadNodeCommand.DeclaredDead> declaredDead() {
    return Codec.of(
        dead -> DeclaredDead.newBuilder().setBy(dead.by()).addAllNodes(dead.nodes()).build(),
        DeclaredDead.parser(),
        dead -> new DeadNodeCommand.DeclaredDead(dead.getBy(), Set.copyOf(dead.getNodesList())));
  }

  private static Codec<DeadNodeCommand.Withdrawn> withdrawn() {
    return Codec.of(
        withdrawn ->
            Withdrawn.newBuilder()
                .setNode(withdrawn.node())
                .setAt(withdrawn.at().toEpochMilli())
                .setBy(withdrawn.by())
                .setPods(withdrawn.pods())
                .setKept(withdrawn.kept())
                .setProblem(withdrawn.problem())
                .build(),
        Withdrawn.parser(),
        withdrawn ->
            new DeadNodeCommand.Withdrawn(
                withdrawn.getNode(),
                Instant.ofEpochMilli(withdrawn.getAt()),
                withdrawn.getBy(),
                withdrawn.getPods(),
                withdrawn.getKept(),
                withdrawn.getProblem()));
  }

  /**
   * Returns Akka's resolver for actor references. It is looked up on each use, because Akka creates
   * this serializer before the actor system has finished starting.
   */
  private ActorRefResolver resolver() {
    return ActorRefResolver.get(Adapter.toTyped(system));
  }
}
