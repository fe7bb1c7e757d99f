package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.replication.Members;
import io.herald.health.NodeEvidence;
import io.herald.health.peers.ClaimChannel;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Three speakers in one JVM: real clustering and sharding, a recorded wire. */
abstract class ThreeSpeakers {

  static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  static final Config CONFIG =
      ConfigFactory.parseString(
              """
              akka {
                actor.provider = cluster
                loglevel = WARNING
                remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                cluster {
                  jmx.enabled = off
                  gossip-interval = 100ms
                  leader-actions-interval = 100ms
                  sharding {
                    passivation.strategy = none
                    retry-interval = 100ms
                    waiting-for-state-timeout = 300ms
                  }
                }
                coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
              }
              """)
          .withFallback(ConfigFactory.load());

  final List<String> timeline = RecordingWire.newTimeline();

  /** The nodes whose kubelets answer. */
  final Set<String> up = ConcurrentHashMap.newKeySet();

  final Map<String, SpeakerReport> reports = new TreeMap<>();
  final Map<String, Speaker> speakers = new TreeMap<>();
  long sequence;

  /** One speaker's actor system. */
  record Speaker(
      String node,
      ActorTestKit kit,
      RecordingWire wire,
      TestProbe<AllocatorCommand> allocator,
      CountDownLatch ready,
      TestHealth health,
      ActorRef<ControllerCommand> announcers) {

    static Speaker start(String node, List<String> timeline, Set<String> up, Cluster first) {
      ActorTestKit kit = ActorTestKit.create("herald", CONFIG);
      Cluster cluster = Cluster.get(kit.system());
      cluster.manager().tell(Join.create((first == null ? cluster : first).selfMember().address()));
      CountDownLatch ready = new CountDownLatch(1);
      RecordingWire wire = new RecordingWire(node, timeline);
      TestProbe<AllocatorCommand> allocator = kit.createTestProbe(AllocatorCommand.class);
      TestHealth health = new TestHealth(node, up);
      var receivers =
          new AnnouncementController.Receivers(
              allocator.ref(), health::record, claimSender(node, timeline), (other, request) -> {});
      var controller =
          kit.spawn(
              AnnouncementController.create(
                  node, wire, receivers, AnnouncerListener.NONE, ready::countDown),
              "announcers");
      health.start(kit.system(), controller);
      return new Speaker(node, kit, wire, allocator, ready, health, controller);
    }

    private static ClaimChannel claimSender(String node, List<String> timeline) {
      return (other, claims) ->
          claims.forEach(claim -> timeline.add(node + " tells " + other + " of " + claim));
    }

    Cluster cluster() {
      return Cluster.get(kit.system());
    }

    boolean answers(IpAddress address) {
      return wire.answered().contains(address);
    }
  }

  @BeforeEach
  void startThreeSpeakers() {
    Cluster first = null;
    for (String node : List.of("a", "b", "c")) {
      Speaker speaker = Speaker.start(node, timeline, up, first);
      first = first == null ? speaker.cluster() : first;
      speakers.put(node, speaker);
    }
    await()
        .until(
            () -> speakers.values().stream().allMatch(speaker -> speaker.ready().getCount() == 0));
    speakers
        .values()
        .forEach(
            speaker ->
                reports.put(
                    speaker.node(),
                    new SpeakerReport(
                        speaker.node(),
                        Members.memberId(speaker.cluster().selfMember().uniqueAddress()),
                        List.of(link(true)),
                        false)));
    recordEverywhere(new NodeEvidence.Reports(Map.copyOf(reports)));
    tellAll(new ControllerCommand.ReportsChanged(reports));
    for (String node : speakers.keySet()) {
      recordEverywhere(new NodeEvidence.Heartbeat(node, HeartbeatStatus.HEARD, 0));
    }
  }

  @AfterEach
  void stop() {
    speakers.values().forEach(speaker -> speaker.kit().shutdownTestKit());
  }

  static Link link(boolean carrier) {
    MacAddress mac = MacAddress.parse("02:00:00:00:00:01");
    return new Link("eth0", 2, mac, carrier, true, List.of());
  }

  void tellAll(ControllerCommand command) {
    speakers.values().forEach(speaker -> speaker.announcers().tell(command));
  }

  void recordEverywhere(NodeEvidence evidence) {
    speakers.values().forEach(speaker -> speaker.health().record(evidence));
  }

  void plan(long epoch, String... candidates) {
    tellAll(new ControllerCommand.PlanChanged(planOf(1, epoch, candidates)));
  }

  Plan planOf(long term, long epoch, String... candidates) {
    Assignment assignment =
        new Assignment(
            VIP,
            new TreeSet<>(List.of(new ServiceKey("default", "nginx"))),
            Stream.of(candidates).map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
            epoch);
    return Plan.of(new PlanVersion(term, ++sequence), List.of(assignment), List.of());
  }

  List<String> answerers() {
    return speakers.values().stream()
        .filter(speaker -> speaker.answers(VIP))
        .map(Speaker::node)
        .toList();
  }

  void awaitAnswerers(String... nodes) {
    await().untilAsserted(() -> assertThat(answerers()).containsExactly(nodes));
  }
}
