package io.herald.announcer;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.health.NodeEvidence;
import io.herald.model.plan.Claim;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** Records what a speaker sends to announcers and to other nodes, and drops everything else. */
final class RecordingOutput implements SpeakerOutput {

  final List<Claim> toldToNodes = new CopyOnWriteArrayList<>();

  /** The {@code host:port} of the receiver of each message through the Akka cluster, or "all". */
  final List<String> toldToMembers = new CopyOnWriteArrayList<>();

  private final BiConsumer<AnnouncerId, AnnouncerCommand> announcers;

  RecordingOutput(BiConsumer<AnnouncerId, AnnouncerCommand> announcers) {
    this.announcers = announcers;
  }

  @Override
  public void toAnnouncer(AnnouncerId id, AnnouncerCommand message) {
    announcers.accept(id, message);
  }

  @Override
  public void toNode(String node, List<Claim> claims) {
    toldToNodes.addAll(claims);
  }

  @Override
  public void toNode(String node, AnnouncerCommand.HandOverRequest request) {}

  @Override
  public void toController(ControllerCommand message) {}

  @Override
  public void toController(ControllerCommand message, Duration delay) {}

  @Override
  public void toAllocator(AllocatorCommand message) {}

  @Override
  public void toNodeFailureDetector(NodeEvidence evidence) {}

  @Override
  public void toCluster(List<Claim> claims) {
    toldToMembers.add("all");
  }

  @Override
  public void toMember(String hostPort, List<Claim> claims) {
    toldToMembers.add(hostPort);
  }
}
