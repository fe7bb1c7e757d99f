package io.herald.bootstrap.durable;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Props;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.DurableStore;
import akka.cluster.ddata.GSet;
import akka.cluster.ddata.LWWRegister;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.replication.PlanAssembly;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.CarrierLoss;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.LastAddresses;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.state.NetworkStateJson;
import io.herald.model.table.Table;
import io.herald.model.testing.ReleasedFiles;
import io.herald.model.testing.ServiceBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Opens what the code of each stored format has written, and examines everything that the format
 * holds. All recordings describe the same cluster, as far as their format can. The Secrets and
 * Leases are also opened by {@code ReleasedSecretTest}, {@code ReleasedLeaseTest}, {@code
 * ReleasedDeadNodeLeaseTest} and {@code AddressBookFormatTest}.
 */
@Tag("actors")
class StoredFormatsTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());
  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.210");
  private static final PlanVersion VERSION = new PlanVersion(3, 14);
  private static final IpAddress POD = IpAddress.parse("10.244.1.2");
  private static final MacAddress ROUTER = MacAddress.parse("02:00:00:00:00:01");
  private static final DhcpLease LEASE =
      new DhcpLease(
          MacAddress.parse("02:00:00:00:02:10"),
          "shop/web",
          4,
          Optional.of(ADDRESS),
          Optional.empty(),
          Optional.of(
              new DhcpLease.Grant(
                  IpAddress.parse("192.168.1.1"),
                  ROUTER,
                  Instant.parse("2026-09-01T13:00:00Z"),
                  3600)),
          new DhcpLease.Attempt("n1", 0, ""));

  @TempDir private Path folder;
  private Map<String, DurableStore.DurableDataEnvelope> loaded = Map.of();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  /** The last column lists the files that are not loaded, because their keys are retired. */
  @ParameterizedTest(name = "format {0}")
  @CsvSource({
    "1,  77ebad7,  plan speakers",
    "2,  60071ebb, plan",
    "3,  97b6f8d2, ''",
    "4,  91a824d9, ''",
    "5,  c4d2f7ad, ''",
    "6,  cf43331a, ''",
    "7,  a8156776, ''",
    "8,  f542476f, ''",
    "9,  d007cff0, ''",
    "10, format-10, ''"
  })
  void everythingThatAFormatHolds_isRead(int format, String release, String retired)
      throws IOException {
    Map<String, String> files = ReleasedFiles.read(release, "state-folder.properties");
    load(files);

    List<String> skipped = files.keySet().stream().filter(key -> !loaded.containsKey(key)).toList();
    assertThat(String.join(" ", skipped)).isEqualTo(retired);
    for (String key : skipped) {
      assertCanBeGossiped(folder.resolve(key));
    }
    assertThat(value("mesh-secret")).isEqualTo("example");
    if (format >= 2) {
      assertPlan(format);
      assertNeighbors();
      assertRoutes();
      assertReport(format);
    }
    if (format >= 4) {
      assertChecksAndRules(format);
      assertSpreading(format);
    }
    if (format >= 5) {
      assertServedAddresses(format);
    }
    if (format >= 6) {
      assertDynamicPools(format);
      assertObjects(format, ReleasedFiles.read(release, "objects.properties"));
    }
  }

  /** A cluster that has never stopped still passes these values from speaker to speaker. */
  private static void assertCanBeGossiped(Path file) throws IOException {
    var serializer =
        (SerializerWithStringManifest)
            SerializationExtension.get(Adapter.toClassic(KIT.system()))
                .serializerFor(DurableStore.DurableDataEnvelope.class);
    String manifest = serializer.manifest(new DurableStore.DurableDataEnvelope(GSet.create()));
    try (var in = new GZIPInputStream(Files.newInputStream(file))) {
      byte[] bytes = in.readAllBytes();
      assertThat(serializer.toBinary(serializer.fromBinary(bytes, manifest))).isEqualTo(bytes);
    }
  }

  private void assertPlan(int format) throws IOException {
    PlanAssembly assembly = new PlanAssembly();
    assembly.add(read("plan-head", ReplicatedCodecs.PLAN_HEAD));
    Plan plan = assembly.planAfter(PlanVersion.NONE).orElseThrow();
    assertThat(plan.version()).isEqualTo(VERSION);
    assertThat(plan.pools())
        .containsExactly(IpRange.parse("192.168.1.210-192.168.1.220"), IpRange.parse("fd00::/64"));
    assertThat(plan.probeTargets())
        .isEqualTo(
            since(
                4,
                format,
                new ProbeTarget(
                    ADDRESS,
                    443,
                    Set.of("n1", "n2"),
                    format >= 10 ? ProbeTarget.Role.WITNESS : ProbeTarget.Role.EXAMINED)));

    Assignment assignment = plan.assignment(ADDRESS).orElseThrow();
    assertThat(assignment.services())
        .containsExactly(new ServiceKey("shop", "dns"), new ServiceKey("shop", "web"));
    assertThat(assignment.candidates())
        .containsExactly(
            new Candidate("n1", LinkSelection.ALL),
            new Candidate("n2", LinkSelection.of(List.of("eth0", "eth1"))));
    assertThat(assignment.epoch()).isEqualTo(9);
    assertThat(assignment.retiring()).isEqualTo(format >= 3);
    assertThat(assignment.fallbacks())
        .isEqualTo(since(7, format, new Candidate("n3", LinkSelection.ALL)));
    assertThat(assignment.formerOwners()).isEqualTo(since(7, format, "n4"));
    assertThat(assignment.unready()).isEqualTo(format >= 8);
    assertThat(assignment.sessions())
        .isEqualTo(PlannedSessions.of(format >= 10 ? SessionKind.SCTP : SessionKind.TCP));
    assertThat(read("plan-0", ReplicatedCodecs.PLAN_PART).assignments())
        .containsExactly(assignment);
  }

  private void assertNeighbors() throws IOException {
    Table.Head<Neighbors> head = read("routing-head", ReplicatedCodecs.ROUTING_HEAD);
    assertThat(List.of(head.version(), head.first()))
        .containsExactly(VERSION, new PlanVersion(3, 1));
    assertThat(head.shared().extraConfiguration()).isEqualTo("ip forwarding");
    assertThat(head.shared().bfdProfiles())
        .containsExactly(
            new BfdProfile(
                "fast",
                Optional.of(100),
                Optional.of(200),
                Optional.of(3),
                Optional.of(50),
                true,
                true,
                Optional.of(254)));
    assertThat(head.shared().of("n1")).extracting(BgpPeer::name).containsExactly("router");

    BgpPeer peer = head.shared().of("n2").get(0);
    assertThat(peer.myAsn()).isEqualTo(4_200_000_000L);
    assertThat(peer.remoteAs()).isEqualTo(new BgpPeer.RemoteAs.Fixed(64513));
    assertThat(peer.localAsn()).contains(64600L);
    assertThat(peer.neighbor()).isEqualTo(new BgpPeer.Neighbor.At(IpAddress.parse("10.0.0.1")));
    assertThat(peer.sourceAddress()).contains(IpAddress.parse("10.0.0.2"));
    assertThat(peer.routerId()).contains(IpAddress.parse("10.0.0.3"));
    assertThat(peer.port()).isEqualTo(1179);
    assertThat(peer.holdTime()).contains(Duration.ofSeconds(90));
    assertThat(peer.keepaliveTime()).contains(Duration.ofSeconds(30));
    assertThat(peer.connectTime()).contains(Duration.ofSeconds(10));
    assertThat(peer.authentication()).contains(new BgpPeer.Authentication.Password("example"));
    assertThat(peer.bfdProfile()).contains("fast");
    assertThat(peer.vrf()).isEqualTo("red");
    assertThat(List.of(peer.gracefulRestart(), peer.ebgpMultiHop(), peer.dualStackAddressFamily()))
        .containsOnly(true);

    BgpPeer unnumbered = head.shared().of("n2").get(1);
    assertThat(unnumbered.neighbor()).isEqualTo(new BgpPeer.Neighbor.Through("eth1"));
    assertThat(unnumbered.remoteAs()).isEqualTo(BgpPeer.RemoteAs.Dynamic.INTERNAL);
  }

  private void assertRoutes() throws IOException {
    Table.Part<RoutedAddress> part = read("routing-0", ReplicatedCodecs.ROUTING_PART);
    assertThat(part.version()).isEqualTo(VERSION);
    assertThat(part.entries().get(0).address()).isEqualTo(ADDRESS);
    assertThat(part.entries().get(0).service()).isEqualTo(new ServiceKey("shop", "web"));
    Offer offer = part.entries().get(0).offers().get(0);
    assertThat(offer.prefixLength()).isEqualTo(24);
    assertThat(offer.localPref()).isEqualTo(200);
    assertThat(offer.communities()).hasToString("[65535:65281]");
    assertThat(offer.peers()).containsExactly("router");
    assertThat(offer.nodes()).containsExactly("n1", "n2");
  }

  private void assertReport(int format) throws IOException {
    SpeakerReport report = read("speaker-n1", ReplicatedCodecs.SPEAKER);
    assertThat(report.node()).isEqualTo("n1");
    assertThat(report.memberId()).isEqualTo(new MemberId("192.168.1.12:7946#42"));
    assertThat(report.leaving()).isTrue();
    assertThat(report.process()).isEqualTo(-5);
    Link link = report.links().get(0);
    assertThat(link.name()).isEqualTo("bond0");
    assertThat(link.index()).isEqualTo(2);
    assertThat(link.mac()).isEqualTo(MacAddress.parse("02:00:00:00:01:02"));
    assertThat(List.of(link.carrier(), link.arp())).containsOnly(true);
    assertThat(link.subnets())
        .containsExactly(Cidr.parse("192.168.1.12/24"), Cidr.parse("fe80::1/64"));
    assertThat(link.unrouted()).containsExactly(Cidr.parse("10.1.0.5/16"));
    assertThat(link.memberMacs()).containsExactly(MacAddress.parse("02:00:00:00:01:03"));
    assertThat(link.bypassed()).containsExactlyElementsOf(since(10, format, IpFamily.IPV6));
    assertThat(report.boot()).isEqualTo(format >= 10 ? 77 : 0);
    assertThat(report.carrierLoss().stream())
        .isEqualTo(
            since(
                10,
                format,
                new CarrierLoss("bond0", Instant.ofEpochSecond(1), Instant.ofEpochSecond(3))));
  }

  private void assertChecksAndRules(int format) throws IOException {
    SpeakerReport report = read("speaker-n1", ReplicatedCodecs.SPEAKER);
    assertThat(report.failure())
        .contains(new NodeFailure(NodeFailure.Check.FORWARDING, Set.of(IpFamily.IPV6)));
    assertThat(report.checks().result())
        .isEqualTo(format >= 5 ? CheckReport.Result.WORKS : CheckReport.NONE.result());
    assertThat(report.checks().cilium())
        .isEqualTo(format >= 9 ? CiliumAgent.HEALTHY : CiliumAgent.UNKNOWN);

    NodeRulesStatus rules = report.nodeRules().orElseThrow();
    assertThat(rules.problem()).isEqualTo("no nft");
    assertThat(rules.settled()).isTrue();
    assertThat(rules.installed()).containsExactly(ADDRESS);
    assertThat(rules.held()).containsExactlyElementsOf(since(5, format, ADDRESS.next()));
    assertThat(rules.virtualMacs().inUse().keySet())
        .containsExactlyElementsOf(since(5, format, ADDRESS));
    assertThat(rules.pods().keySet()).containsExactlyElementsOf(since(6, format, ADDRESS));
    assertThat(rules.rings()).flatMap(RingReport::nodes).isEqualTo(since(7, format, "n2"));
  }

  private void assertSpreading(int format) throws IOException {
    var head = read("spread-head", ReplicatedCodecs.SPREAD_HEAD);
    assertThat(List.of(head.version(), head.first()))
        .containsExactly(VERSION, new PlanVersion(3, 1));
    SpreadAddress spread = read("spread-0", ReplicatedCodecs.SPREAD_PART).entries().get(0);
    assertThat(spread)
        .extracting("address", "active", "byClient", "probePort")
        .containsExactly(ADDRESS, true, true, 443);
    assertThat(spread.ports())
        .isEqualTo(
            format >= 5
                ? new Ports(List.of(new ServicePort("TCP", 443), new ServicePort("UDP", 53)), true)
                : new Ports(List.of(), false));
    assertThat(spread.wideSearch()).isEqualTo(format < 5);
    assertThat(spread.backends())
        .containsExactly(
            new Backend(
                "n1",
                "eth0",
                IpAddress.parse("192.168.1.11"),
                Backend.Verification.VERIFIED,
                Share.ACTIVE),
            new Backend(
                "n2",
                "eth1",
                IpAddress.parse("192.168.1.12"),
                Backend.Verification.VERIFIED,
                Share.DRAINING),
            new Backend(
                "n3",
                "eth0",
                IpAddress.parse("192.168.1.13"),
                Backend.Verification.PENDING,
                Share.NONE));
    assertThat(spread.buckets())
        .hasSize(SpreadAddress.BUCKETS)
        .startsWith(List.of("n1"), List.of("n1", "n2"));
  }

  private void assertServedAddresses(int format) throws IOException {
    assertThat(read("served-head", ReplicatedCodecs.SPREAD_HEAD).version()).isEqualTo(VERSION);
    NodeRulesAddress served = read("served-0", ReplicatedCodecs.NODE_RULES_PART).entries().get(0);
    assertThat(served.address()).isEqualTo(ADDRESS);
    assertThat(served.virtualMac()).isTrue();
    assertThat(served.pingSources()).containsExactly(Cidr.parse("10.0.0.0/8"));
    assertThat(served.ports())
        .containsExactly(
            new NodeRulesAddress.Port(
                new ServicePort("TCP", 443),
                true,
                format < 6,
                List.of(new NodeRulesAddress.Pod(POD, 8443, "n1"))));
    assertThat(served.gateway().stream())
        .isEqualTo(since(6, format, IpAddress.parse("192.168.1.1")));
    var others =
        new NodeRulesAddress.OtherPods(
            Set.copyOf(since(9, format, POD.next().next())),
            Set.of(POD.next()),
            Set.copyOf(since(9, format, POD.next())));
    assertThat(served.otherPods().stream()).isEqualTo(since(8, format, others));
    assertThat(served.probed()).isEqualTo(format < 9);
    assertThat(served.sampledPorts()).isEqualTo(since(10, format, 443));
  }

  private void assertDynamicPools(int format) throws IOException {
    Cidr subnet = Cidr.parse("192.168.1.0/24");
    var pool =
        new DhcpPool(
            "lan",
            subnet,
            true,
            List.of(IpRange.parse("192.168.1.1-192.168.1.20")),
            List.of(LEASE));
    assertThat(read("pools-demand-all", PoolReplicas.DEMAND.reports()))
        .isEqualTo(new PoolDemand(List.of(pool), List.of("bond0")));
    var prefix = new ObservedPrefix(Cidr.parse("2001:db8:1::/64"), ROUTER, 5, true, format >= 7);
    assertThat(read("pools-report-n1", PoolReplicas.REPORTS.reports()))
        .isEqualTo(
            new PoolReport(
                new MemberId("192.168.1.12:7946#42"),
                List.of(subnet),
                List.of(LEASE),
                Map.of("bond0", List.of(prefix))));
  }

  private static void assertObjects(int format, Map<String, String> fields) {
    assertThat(NetworkStateJson.read(Json.parse(fields.get("status.network"))))
        .isEqualTo(
            new NetworkState(
                Cidr.tryParse("192.168.1.0/24"), List.of(LEASE), Cidr.tryParse("2001:db8:1::/64")));
    if (format >= 7) {
      String key = ServiceAnnotation.LAST_ADDRESSES.key();
      var service = ServiceBuilder.service("shop/web").annotation(key, fields.get(key)).build();
      assertThat(LastAddresses.of(service)).containsExactly(ADDRESS, IpAddress.parse("fd00::210"));
    }
  }

  /** Returns a list with the value if the format can hold it, and otherwise an empty list. */
  private static <T> List<T> since(int first, int format, T value) {
    return format >= first ? List.of(value) : List.of();
  }

  private void load(Map<String, String> files) throws IOException {
    for (var file : files.entrySet()) {
      Files.write(folder.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
    }
    var settings = ConfigFactory.parseMap(Map.of("folder", folder.toString()));
    var probe = KIT.createTestProbe();
    KIT.spawn(
        Behaviors.setup(
            context -> {
              Adapter.actorOf(context, Props.create(FileDurableStore.class, settings))
                  .tell(DurableStore.LoadAll$.MODULE$, Adapter.toClassic(probe.ref()));
              return Behaviors.empty();
            }));
    loaded =
        CollectionConverters.asJava(probe.expectMessageClass(DurableStore.LoadData.class).data());
  }

  private Object value(String key) {
    assertThat(loaded).containsKey(key);
    return ((LWWRegister<?>) loaded.get(key).data()).getValue();
  }

  private <T> T read(String key, Codec<T> codec) throws IOException {
    return codec.read((byte[]) value(key));
  }
}
