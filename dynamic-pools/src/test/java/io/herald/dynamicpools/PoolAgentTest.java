package io.herald.dynamicpools;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.dynamicpools.dhcp.DhcpClient;
import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.dhcp.DhcpRequest;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the agent of the only member that is left in a cluster. */
@Tag("actors")
class PoolAgentTest implements PoolWire {
  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.cluster.distributed-data.notify-subscribers-interval = 50ms
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;
  private static final Cidr SUBNET = Cidr.parse("10.0.0.0/24");

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "pools",
          ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));
  private final List<DhcpRequest> sent = new CopyOnWriteArrayList<>();
  private volatile boolean carrier;

  @AfterEach
  void stop() {
    system.terminate();
    assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
  }

  @Test
  void deadSpeakerWhoseReportRemains_itsLeaseIsRenewedByTheSurvivor() {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    await().until(() -> cluster.state().members().nonEmpty());

    DhcpLease marker = granted(1, "dead");
    MemberId gone = new MemberId("127.0.0.2:1#1");
    write(
        "report",
        ReplicaWriter.create(PoolReplicas.REPORTS, "dead"),
        new PoolReport(gone, List.of(SUBNET), List.of(marker), Map.of()));
    // Leases that are due together are renewed in this order, so a skipped one shows at once.
    DhcpLease orphan = granted(2, "dead");
    var pool =
        new DhcpPool(
            "lan", SUBNET, false, List.of(), List.of(orphan, granted(3, "survivor"), requested(1)));
    write("demand", PoolReplicas.demandWriter(), new PoolDemand(List.of(pool), List.of()));

    // Only the report has the marker's grant, so the link stays down until the agent has read it.
    system.systemActorOf(
        PoolAgent.create(
            new PoolAgent.Setup(
                "survivor",
                this,
                address -> true,
                known -> carrier = known.contains(new DhcpClient.LeaseInPool("lan", marker)))),
        "agent",
        Props.empty());

    await().until(() -> !sent.isEmpty());
    DhcpRequest first = sent.get(0);
    assertThat(first.type()).isEqualTo(DhcpRequest.Type.REQUEST);
    assertThat(first.lease()).isEqualTo(orphan);
  }

  private <R> void write(String name, Behavior<ReplicaWriter.Command<R>> writer, R value) {
    system
        .systemActorOf(writer, name, Props.empty())
        .tell(new ReplicaWriter.Write<>(Optional.of(value)));
  }

  private static DhcpLease requested(int number) {
    return DhcpLease.requested(new MacAddress(number), "default/web-" + number, Instant.EPOCH);
  }

  private static DhcpLease granted(int number, String node) {
    var grant =
        new DhcpLease.Grant(
            IpAddress.parse("10.0.0.1"), MacAddress.ZERO, Instant.ofEpochSecond(120), 120);
    return requested(number).granted(IpAddress.parse("10.0.0." + (100 + number)), grant, node);
  }

  @Override
  public List<Link> links() {
    return List.of(
        new Link("eth0", 1, MacAddress.ZERO, carrier, true, List.of(Cidr.parse("10.0.0.11/24"))));
  }

  @Override
  public void send(Link link, DhcpRequest request) {
    sent.add(request);
  }

  @Override
  public void listen(Link link, String filter) {}

  @Override
  public void receive(String filter, BiConsumer<String, byte[]> onFrame) {}

  @Override
  public void stopListening(String filter) {}

  @Override
  public void solicitRouters(Link link) {}

  @Override
  public CompletionStage<Optional<MacAddress>> findHolder(Link link, IpAddress address) {
    return CompletableFuture.completedStage(Optional.empty());
  }
}
