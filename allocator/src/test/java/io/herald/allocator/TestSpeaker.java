package io.herald.allocator;

import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.MemberStatus;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.allocator.observation.ProxyHealth;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.placement.spread.SpreadSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A cluster member that only reports its interfaces and receives the plan. */
public final class TestSpeaker {

  private static final Config CONFIG =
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
                  distributed-data { gossip-interval = 100ms, notify-subscribers-interval = 20ms }
                }
                coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
              }
              """)
          .withFallback(ConfigFactory.load());

  static final AllocatorSettings SETTINGS =
      new AllocatorSettings(
          "n1",
          "herald-system",
          Optional.empty(),
          false,
          false,
          true,
          true,
          Duration.ofMinutes(10),
          new SpreadSettings(true, Set.of(), Set.of(), Duration.ofSeconds(5)));

  /** Every kube-proxy serves every Service. */
  static final ProxyHealth PROXIES = (host, port) -> CompletableFuture.completedFuture(true);

  private static final List<Link> LINKS =
      List.of(
          new Link("eth0", 2, new MacAddress(2), true, true, List.of(Cidr.parse("192.0.2.1/24"))));

  private static final Replicator.WriteConsistency ALL =
      new Replicator.WriteAll(Duration.ofSeconds(3));

  final String node;
  public final ActorTestKit kit;
  private final AtomicReference<Plan> plan = new AtomicReference<>(Plan.EMPTY);
  private final ActorRef<Replicator.Command> replicator;
  private final TestProbe<Replicator.UpdateResponse<LWWRegister<byte[]>>> updates;

  private TestSpeaker(String node, Config config) {
    this.node = node;
    kit = ActorTestKit.create("herald", config.withFallback(CONFIG));
    replicator = DistributedData.get(kit.system()).replicator();
    updates = kit.createTestProbe();
    kit.spawn(PlanReplica.follow(plan::set));
  }

  /**
   * Starts a speaker in the cluster of {@code seed}, or in a new cluster, and waits until it is Up.
   */
  public static TestSpeaker start(String node, @Nullable TestSpeaker seed) {
    return start(node, seed, ConfigFactory.empty());
  }

  public static TestSpeaker start(String node, @Nullable TestSpeaker seed, Config config) {
    TestSpeaker speaker = new TestSpeaker(node, config);
    Cluster cluster = speaker.cluster();
    Cluster first = seed == null ? cluster : seed.cluster();
    cluster.manager().tell(Join.create(first.selfMember().address()));
    await().until(() -> cluster.selfMember().status() == MemberStatus.up());
    return speaker;
  }

  /** Joins this member to the election, and returns its relay to the acting allocator. */
  ActorRef<AllocatorCommand> elect(AllocatorPorts ports) {
    kit.spawn(Elector.create(SETTINGS, ports, acting -> {}));
    return kit.spawn(AllocatorRelay.create());
  }

  public Cluster cluster() {
    return Cluster.get(kit.system());
  }

  /** Reports on behalf of all these nodes at once, so one process represents several speakers. */
  public void report(String... nodes) {
    report(LINKS, nodes);
  }

  /** Reports these interfaces on behalf of these nodes. */
  public void report(List<Link> links, String... nodes) {
    report(links, Members.memberId(cluster().selfMember().uniqueAddress()), false, nodes);
  }

  /** Simulates that these nodes' speakers left the cluster without notice. */
  public void lose(String... nodes) {
    report(LINKS, new MemberId("192.0.2.99:7946#1"), false, nodes);
  }

  /** Reports that these nodes' speakers are about to stop. */
  public void leaving(String... nodes) {
    report(LINKS, Members.memberId(cluster().selfMember().uniqueAddress()), true, nodes);
  }

  private void report(List<Link> links, MemberId memberId, boolean leaving, String... nodes) {
    SelfUniqueAddress self = DistributedData.get(kit.system()).selfUniqueAddress();
    LWWRegister.Clock<byte[]> countsWrites = (before, value) -> before + 1;
    for (String name : nodes) {
      byte[] bytes =
          ReplicatedReports.SPEAKERS
              .reports()
              .write(new SpeakerReport(name, memberId, links, leaving));
      replicator.tell(
          new Replicator.Update<>(
              ReplicatedReports.SPEAKERS.table().key(name),
              LWWRegister.create(self, bytes, countsWrites),
              ALL,
              updates.ref(),
              register -> register.withValue(self, bytes, countsWrites)));
    }
    awaitWritten(nodes.length);
  }

  /** Withdraws the reports of these nodes, and returns when every member knows. */
  public void forget(String... nodes) {
    SelfUniqueAddress self = DistributedData.get(kit.system()).selfUniqueAddress();
    for (String name : nodes) {
      replicator.tell(ReplicatedReports.SPEAKERS.remove(self, name, ALL, updates.ref()));
    }
    awaitWritten(nodes.length);
  }

  private void awaitWritten(int written) {
    for (int i = 0; i < written; i++) {
      updates.receiveMessage();
    }
  }

  /** Introduces a plan from another cluster. */
  public void bring(Plan other) {
    PlanReplica.writeAll(kit.system(), other, Replicator.writeLocal());
  }

  public Plan plan() {
    return plan.get();
  }

  /**
   * Returns the planned owner of {@code address}, or "nobody" while there is no assignment or
   * owner.
   */
  public String owner(IpAddress address) {
    return plan()
        .assignment(address)
        .flatMap(Assignment::owner)
        .map(Candidate::node)
        .orElse("nobody");
  }

  public void stop() {
    kit.shutdownTestKit();
  }
}
