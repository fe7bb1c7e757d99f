package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.replication.ClusterState;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class QuarantineProberTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");
  private static final List<IpAddress> ROUTER = List.of(IpAddress.parse("192.0.2.254"));

  private final RecordingWire wire = new RecordingWire("a", RecordingWire.newTimeline());
  private final ClusterState cluster = new ClusterState();

  private static List<Link> linksOf(int node) {
    return List.of(
        new Link(
            "eth0",
            2,
            new MacAddress(node),
            true,
            true,
            List.of(Cidr.parse("192.0.2." + node + "/24"))));
  }

  private List<AllocatorCommand> replies(List<IpAddress> routers, LanHostProbes.Result reference) {
    LanHostProbes lan =
        new LanHostProbes() {
          @Override
          public List<Link> links() {
            return linksOf(1);
          }

          @Override
          public CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
            return CompletableFuture.completedStage(reference);
          }
        };
    TestInbox<AllocatorCommand> allocator = TestInbox.create();
    new QuarantineProber(wire, lan, cluster, link -> routers)
        .probe(new ProbeRequest(ADDRESS, "a", "eth0", 7, allocator.getRef()));
    return allocator.getAllReceived();
  }

  private static AddressProbed reply(Optional<MacAddress> holder) {
    return new AddressProbed(ADDRESS, "a", "eth0", 7, holder);
  }

  @Test
  void hostAnswers_isReported() {
    wire.putOtherHost(ADDRESS, new MacAddress(9));

    assertThat(replies(ROUTER, LanHostProbes.Result.SILENT))
        .containsExactly(reply(Optional.of(new MacAddress(9))));
  }

  @Test
  void silence_isReportedOnlyIfTheRouterAnswers() {
    assertThat(replies(ROUTER, LanHostProbes.Result.ANSWERED))
        .containsExactly(reply(Optional.empty()));
    assertThat(replies(ROUTER, LanHostProbes.Result.SILENT)).isEmpty();
    assertThat(replies(ROUTER, LanHostProbes.Result.NOT_PROBED)).isEmpty();
  }

  @Test
  void silenceWithoutARouter_needsAnotherNodesAnswer_ifThereIsAnotherNode() {
    assertThat(replies(List.of(), LanHostProbes.Result.SILENT))
        .containsExactly(reply(Optional.empty()));

    cluster.updateSpeakers(
        Map.of("b", new SpeakerReport("b", new MemberId("192.0.2.2:7946#1"), linksOf(2), false)));

    assertThat(replies(List.of(), LanHostProbes.Result.SILENT)).isEmpty();
  }
}
