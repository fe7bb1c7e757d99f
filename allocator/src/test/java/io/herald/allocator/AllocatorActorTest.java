package io.herald.allocator;

import static io.herald.model.testing.DefaultTimeouts.patiently;
import static io.herald.model.testing.ServiceBuilder.addresses;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.protocol.PlanPublished;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.replication.PlanReplica;
import io.herald.allocator.allocation.Occupant;
import io.herald.model.api.AllocatorLease;
import io.herald.model.api.Event;
import io.herald.model.api.StatusReport;
import io.herald.model.api.StatusResult;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceCondition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs consecutive terms on one member of a real cluster, which represents the speakers of two
 * nodes. The plan outlives each test, as it outlives terms.
 */
@Tag("actors")
@Tag("slow")
class AllocatorActorTest {

  private static final IpAddress FIRST = IpAddress.parse("192.0.2.10");
  private static final IpAddress SECOND = IpAddress.parse("192.0.2.11");
  private static final IpAddress THIRD = IpAddress.parse("192.0.2.12");

  /** Each test has higher terms than the one before. */
  private static final AtomicLong LAST_TERM = new AtomicLong();

  private static TestSpeaker speaker;

  private final List<AllocatorStatus> statuses = new CopyOnWriteArrayList<>();
  private FakeApiServer server;
  private ActorRef<AllocatorCommand> term;

  @BeforeAll
  static void startMember() {
    speaker = TestSpeaker.start("n1", null);
  }

  @AfterAll
  static void stopMember() {
    speaker.stop();
  }

  @BeforeEach
  void startTerm() {
    speaker.report("n1", "n2");
    if (!speaker.plan().assignments().isEmpty()) {
      // A separate allocator removes what the previous test left in the plan, because it remembers
      // those addresses.
      startOnNewServer();
      soon().untilAsserted(() -> assertThat(speaker.plan().assignments()).isEmpty());
      stopTerm();
      statuses.clear();
    }
    startOnNewServer();
  }

  private void startOnNewServer() {
    server = new FakeApiServer(LAST_TERM.addAndGet(10), "192.0.2.10-192.0.2.19", "n1", "n2");
    term = start();
  }

  @AfterEach
  void stopTerm() {
    speaker.kit.stop(term);
  }

  private ActorRef<AllocatorCommand> start() {
    FakeApiServer.Connection api = server.connect("n1");
    api.contend(
        new AllocatorLease.Listener() {
          @Override
          public void onAcquired(long gained) {}

          @Override
          public void onLost(String reason) {}
        });
    return speaker.kit.spawn(
        AllocatorActor.create(
            TestSpeaker.SETTINGS,
            api,
            new AllocatorPorts(
                () -> api, statuses::add, new AllocatorHealth(), TestSpeaker.PROXIES, Set::of)));
  }

  private static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(10));
  }

  private static ConditionFactory steadily() {
    return soon().during(Duration.ofMillis(300));
  }

  private void awaitOwner(IpAddress address, String... nodes) {
    soon().untilAsserted(() -> assertThat(speaker.owner(address)).isIn((Object[]) nodes));
  }

  /** Creates a Service, and waits until its last write is done and has been sent to the watches. */
  private void serveFirstService() {
    server.apply(service("seen"));
    soon()
        .untilAsserted(
            () ->
                assertThat(server.service("seen").conditions().values())
                    .hasSize(2)
                    .allMatch(ServiceCondition::holds));
    server.settle();
  }

  private AllocatorStatus status() {
    return statuses.get(statuses.size() - 1);
  }

  @Test
  void newService_getsAddressAndOwner() {
    server.apply(service("web"));

    awaitOwner(FIRST, "n1", "n2");
    assertThat(server.ingress("web")).containsExactly(FIRST);
    assertThat(server.events("IPAllocated")).hasSize(1);
    soon().untilAsserted(() -> assertThat(status().plan()).isEqualTo(speaker.plan()));
  }

  @Test
  void ownerFailsACheck_addressMoves_andStaysAfterTheRecovery() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    String owner = speaker.owner(FIRST);
    String other = owner.equals("n1") ? "n2" : "n1";
    NodeFeed feed = NodeFeed.of(speaker.kit.system());

    try {
      feed.publish(
          new NodeView(
              Map.of(), Set.of(), Map.of(owner, NodeFailure.of(NodeFailure.Check.FORWARDING))));
      awaitOwner(FIRST, other);
    } finally {
      feed.publish(NodeView.EMPTY);
    }

    soon().untilAsserted(() -> assertThat(server.events("NodeCheckPassed")).hasSize(1));
    assertThat(server.events("NodeCheckFailed")).hasSize(1);
    steadily().untilAsserted(() -> assertThat(speaker.owner(FIRST)).isEqualTo(other));
  }

  @Test
  void serviceThatWantsTwoAddresses_hasThemOnTwoNodes() {
    server.apply(service("web").annotation("herald.io/addresses", "2"));

    awaitOwner(FIRST, "n1", "n2");
    awaitOwner(SECOND, "n1", "n2");
    assertThat(speaker.owner(FIRST)).isNotEqualTo(speaker.owner(SECOND));
    assertThat(server.ingress("web")).containsExactly(FIRST, SECOND);
  }

  @Test
  void newPlan_followersAreNotifiedWhenItIsInTheirReplica() {
    TestProbe<PlanPublished> follower = speaker.kit.createTestProbe(PlanPublished.class);
    speaker
        .kit
        .system()
        .receptionist()
        .tell(Receptionist.register(PlanReplica.FOLLOWERS, follower.getRef()));

    // The receptionist notifies the allocator of the follower a few plans later.
    AtomicInteger services = new AtomicInteger();
    soon()
        .untilAsserted(
            () -> {
              server.apply(service("web-" + services.incrementAndGet()));
              follower.expectMessage(Duration.ofSeconds(1), PlanPublished.NOTICE);
            });

    // Subscribers of the replica, such as this speaker's plan, are notified later.
    Plan plan = patiently(() -> PlanReplica.read(speaker.kit.system(), Replicator.readLocal()));
    assertThat(plan.assignments()).isNotEmpty();
    speaker
        .kit
        .system()
        .receptionist()
        .tell(Receptionist.deregister(PlanReplica.FOLLOWERS, follower.getRef()));
  }

  @Test
  void speakerWithoutInterface_causesAnEventOnItsNode() {
    speaker.report(List.of(), "n3");

    soon()
        .untilAsserted(
            () ->
                assertThat(server.events("NoUsableInterface"))
                    .extracting(event -> event.regarding().toString())
                    .containsExactly("Node n3"));
    speaker.forget("n3");
  }

  @Test
  void newService_causesOneStatusWriteWithConditionsAndOneEvent() {
    serveFirstService();
    int writes = server.written.size();

    server.apply(service("web"));

    awaitOwner(SECOND, "n1", "n2");
    steadily().untilAsserted(() -> assertThat(server.written).hasSize(writes + 1));
    assertThat(server.service("web").conditions().values())
        .allMatch(ServiceCondition::holds)
        .extracting(ServiceCondition::type)
        .containsExactlyInAnyOrder("Allocated", "Announced");
    assertThat(server.events).filteredOn(e -> e.regarding().name().equals("web")).hasSize(1);
    server.touch("web");
    steadily().untilAsserted(() -> assertThat(server.written).hasSize(writes + 1));
  }

  @Test
  void report_namesNodeAndPoolUse_andFollowsTheService() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    soon()
        .untilAsserted(
            () -> {
              StatusReport last = server.reports.get(server.reports.size() - 1);
              assertThat(last.announcements().values().stream().flatMap(Set::stream))
                  .singleElement()
                  .satisfies(
                      announcement -> {
                        assertThat(announcement.service().name()).isEqualTo("web");
                        assertThat(announcement.node()).isEqualTo(speaker.owner(FIRST));
                      });
              assertThat(last.pools().get("default").assignedIpv4()).isEqualTo(1);
              assertThat(last.pools().get("default").availableIpv4()).isEqualTo(9);
            });
    server.delete("web");
    soon()
        .untilAsserted(
            () -> {
              StatusReport last = server.reports.get(server.reports.size() - 1);
              assertThat(last.announcements()).isEmpty();
              assertThat(last.pools().get("default").assignedIpv4()).isZero();
            });
  }

  @Test
  void speakerRemovedFromTheCluster_keepsItsAddress_andGetsNoNewOne_untilItIsForgotten() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    String owner = speaker.owner(FIRST);
    String other = owner.equals("n1") ? "n2" : "n1";
    Assignment before = speaker.plan().assignment(FIRST).orElseThrow();

    speaker.lose(owner);
    soon().until(() -> server.reported.speakers().equals(Set.of(other)));
    server.apply(service("mail"));
    server.apply(service("news"));

    awaitOwner(SECOND, other);
    awaitOwner(THIRD, other);
    assertThat(speaker.plan().assignment(FIRST)).contains(before);
    speaker.forget(owner);
    awaitOwner(FIRST, other);
  }

  @Test
  void statusNotWrittenYet_addressNotPlanned() {
    server.holdWrites();

    server.apply(service("web"));

    soon().until(() -> server.waitingWrites() == 1);
    steadily().untilAsserted(() -> assertThat(speaker.owner(FIRST)).isEqualTo("nobody"));
    server.letWritesThrough();
    awaitOwner(FIRST, "n1", "n2");
  }

  @Test
  void statusRefusedByConflict_writtenFromNextSnapshotAndPlannedOnlyThen() {
    serveFirstService();
    server.failNextWrite(new StatusResult.Conflict());

    server.apply(service("web"));
    soon().until(() -> !server.hasFaultsLeft());

    steadily().untilAsserted(() -> assertThat(speaker.owner(SECOND)).isEqualTo("nobody"));
    server.touch("web");
    awaitOwner(SECOND, "n1", "n2");
    assertThat(server.ingress("web")).containsExactly(SECOND);
  }

  @Test
  void statusWriteFailed_sameAddressWrittenWithNextSnapshot() {
    server.failNextWrite(new StatusResult.Failed("no answer"));
    server.apply(service("web"));
    soon().until(() -> !server.hasFaultsLeft());

    server.apply(service("later"));

    awaitOwner(FIRST, "n1", "n2");
    awaitOwner(SECOND, "n1", "n2");
    assertThat(server.ingress("web")).containsExactly(FIRST);
  }

  @Test
  void leaseNoLongerHeld_namedAddressesArePlanned_andNothingIsAllocated() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    server.refuseLease();
    server.apply(service("late"));
    server.apply(service("restored").assigned("default", THIRD.toString()));
    server.delete("web");

    soon().untilAsserted(() -> assertThat(speaker.plan().assignments()).containsOnlyKeys(THIRD));
    soon()
        .untilAsserted(
            () ->
                assertThat(status().unassigned().values())
                    .containsExactly(
                        "the allocator cannot write its status until it holds the Lease"));
    assertThat(status().pools().get(0).assigned()).isEqualTo(1);
    assertThat(server.ingress("late")).isEmpty();
    assertThat(server.events("IPAllocated")).hasSize(1);
  }

  @Test
  void leaseAcquiredLater_allocatesOnlyAfterReadingTheClusterAgain() {
    restartWithoutLease();
    server.apply(service("web").assigned("default", THIRD.toString()));
    server.apply(service("new"));
    awaitOwner(THIRD, "n1", "n2");
    soon().until(() -> !status().unassigned().isEmpty());

    // The previous holder's last write has not reached the watch.
    server.pauseWatches(true);
    server.apply(service("other").assigned("default", FIRST.toString()));
    server.release();
    term.tell(AllocatorCore.CheckLease.NOW);
    soon().until(() -> status().holding());
    steadily().untilAsserted(() -> assertThat(server.written).isEmpty());
    assertThat(server.holder().watches).isEqualTo(2);

    server.pauseWatches(false);
    awaitOwner(SECOND, "n1", "n2");
    assertThat(server.ingress("new")).containsExactly(SECOND);
    assertThat(server.ingress("other")).containsExactly(FIRST);
    assertThat(speaker.plan().version().term()).isEqualTo(server.term());
  }

  @Test
  void planWithoutTheLease_continuesThePreviousTermAfterAGap() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    PlanVersion before = speaker.plan().version();

    restartWithoutLease();
    server.apply(service("restored").assigned("default", THIRD.toString()));

    awaitOwner(THIRD, "n1", "n2");
    assertThat(speaker.plan().version().term()).isEqualTo(before.term());
    assertThat(speaker.plan().version().sequence()).isGreaterThan(before.sequence() + 1000);
  }

  @Test
  void apiServerUnreachable_nothingIsPlannedUntilItAnswers() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    Plan before = speaker.plan();

    server.holder().setReachable(false);
    soon().until(() -> !status().apiReachable());
    server.delete("web");
    steadily().untilAsserted(() -> assertThat(speaker.plan()).isEqualTo(before));

    server.holder().setReachable(true);
    awaitOwner(FIRST, "nobody");
  }

  private void restartWithoutLease() {
    speaker.kit.stop(term);
    server.opened.forEach(FakeApiServer.Connection::close);
    server.refuseLease();
    term = start();
  }

  @Test
  void newTerm_readsEverythingAgainAndMovesNothing() {
    server.apply(service("web"));
    server.apply(service("mail"));
    awaitOwner(FIRST, "n1", "n2");
    awaitOwner(SECOND, "n1", "n2");
    Plan before = speaker.plan();
    speaker.kit.stop(term);
    server.opened.forEach(FakeApiServer.Connection::close);
    int writes = server.written.size();

    term = start();

    soon().untilAsserted(() -> assertThat(status().term()).isEqualTo(server.term()));
    soon().untilAsserted(() -> assertThat(status().plan()).isEqualTo(before));
    steadily().untilAsserted(() -> assertThat(speaker.plan()).isEqualTo(before));
    assertThat(server.written).hasSize(writes);
  }

  @Test
  void speakerBringsANewerPlanOfAnEarlierTerm_termContinuesFromIt() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    Plan before = speaker.plan();
    speaker.kit.stop(term);
    server.opened.forEach(FakeApiServer.Connection::close);
    term = start();
    soon().untilAsserted(() -> assertThat(status().plan()).isEqualTo(before));

    Assignment known = before.assignment(FIRST).orElseThrow();
    Assignment later =
        new Assignment(
            FIRST,
            known.services(),
            List.of(known.candidates().get(1), known.candidates().get(0)),
            known.epoch() + 5);
    speaker.bring(Plan.of(before.version().next(), List.of(later), before.pools()));
    soon().until(() -> status().plan().assignment(FIRST).equals(Optional.of(later)));
    server.apply(service("mail"));

    awaitOwner(SECOND, "n1", "n2");
    assertThat(speaker.plan().version().term()).isEqualTo(server.term());
    assertThat(speaker.plan().assignment(FIRST)).contains(later);
  }

  @Test
  void leaseDeletedSoThatTermsStartOver_theTermIsRaisedAboveThePlan() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    Plan before = speaker.plan();
    speaker.kit.stop(term);

    server = new FakeApiServer(0, "192.0.2.10-192.0.2.19", "n1", "n2");
    server.apply(service("web").assigned("default", "192.0.2.10"));
    server.apply(service("mail"));
    term = start();

    awaitOwner(SECOND, "n1", "n2");
    assertThat(speaker.plan().version().term()).isEqualTo(before.version().term() + 1);
    LAST_TERM.set(speaker.plan().version().term());
  }

  @Test
  void speakersNotReportedYet_noPlanBeforeTheyDo() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    Plan before = speaker.plan();
    speaker.kit.stop(term);
    server.opened.forEach(FakeApiServer.Connection::close);
    speaker.forget("n1", "n2");

    term = start();
    server.apply(service("mail"));

    soon().until(() -> !server.ingress("mail").isEmpty());
    steadily().untilAsserted(() -> assertThat(speaker.plan()).isEqualTo(before));
    speaker.report("n1", "n2");
    awaitOwner(SECOND, "n1", "n2");
    // The two reports can arrive separately, so the standby may be missing from the first plan.
    soon().until(() -> speaker.plan().assignment(FIRST), before.assignment(FIRST)::equals);
  }

  @Test
  void provisionalClaim_planIsAmendedToMatchTheWire() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    String taker = speaker.owner(FIRST).equals("n1") ? "n2" : "n1";
    long epoch = speaker.plan().assignment(FIRST).orElseThrow().epoch() + 1;

    term.tell(new Announced(List.of(new Claim(FIRST, taker, epoch, true))));

    awaitOwner(FIRST, taker);
    assertThat(speaker.plan().assignment(FIRST).orElseThrow().epoch()).isEqualTo(epoch);
  }

  @Test
  void speakerMistakenForAnotherHost_serviceKeepsItsAddress() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    term.tell(new Conflict(FIRST, "n1", "eth0", new MacAddress(2), false));

    steadily().untilAsserted(() -> assertThat(server.ingress("web")).containsExactly(FIRST));
    assertThat(status().quarantined()).isEmpty();
  }

  @Test
  void otherHostOnTheWire_serviceGetsAnotherAddressAndAnEvent() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    MacAddress mac = MacAddress.parse("02:00:00:00:00:99");

    term.tell(new Conflict(FIRST, "n1", "eth0", mac, false));

    awaitOwner(SECOND, "n1", "n2");
    assertThat(server.ingress("web")).containsExactly(SECOND);
    assertThat(speaker.plan().assignment(FIRST)).isEmpty();
    assertThat(server.events("AddressConflict"))
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.regarding().name()).isEqualTo("web");
              assertThat(event.type()).isEqualTo(Event.Type.WARNING);
              assertThat(event.message()).contains("192.0.2.10", mac.toString(), "n1", "eth0");
            });
    soon()
        .untilAsserted(
            () ->
                assertThat(status().quarantined())
                    .isEqualTo(Map.of(FIRST, new Occupant(mac, Optional.empty()))));
  }

  @Test
  void otherHostGivesUpARequestedAddress_theServiceGetsIt_butNotBefore() {
    var prober = speaker.kit.createTestProbe(ProbeRequest.class);
    speaker
        .kit
        .system()
        .receptionist()
        .tell(Receptionist.register(ProbeRequest.PROBERS, prober.ref()));
    speaker.forget("n2");
    server.apply(service("web").loadBalancerIp(FIRST.toString()));
    soon().until(() -> !server.ingress("web").isEmpty());
    term.tell(new Conflict(FIRST, "n1", "eth0", new MacAddress(99), false));

    for (int round = 0; round < 2; round++) {
      ProbeRequest request = prober.receiveMessage();
      assertThat(server.ingress("web")).isEmpty();
      request
          .replyTo()
          .tell(
              new AllocatorCommand.AddressProbed(
                  FIRST, request.node(), request.link(), request.round(), Optional.empty()));
    }

    soon().untilAsserted(() -> assertThat(server.ingress("web")).containsExactly(FIRST));
    assertThat(server.events("AllocationFailed")).hasSize(1);
    prober.stop();
  }

  @Test
  void addressOfAService_onANodesInterface_theServiceKeepsItAndAnEventNamesTheNode() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    MacAddress mac = new MacAddress(3);
    Link link = new Link("eth0", 2, mac, true, true, List.of(new Cidr(FIRST, 24)));
    speaker.report(List.of(link), "n2");

    soon()
        .untilAsserted(
            () ->
                assertThat(server.events("AddressConflict"))
                    .singleElement()
                    .satisfies(
                        event ->
                            assertThat(event.message())
                                .contains("\"192.0.2.10\" is in use by node \"n2\"")));
    Occupant program = new Occupant(Optional.of(mac), Optional.of("n2"), true);
    soon()
        .untilAsserted(() -> assertThat(status().quarantined()).isEqualTo(Map.of(FIRST, program)));
    steadily().untilAsserted(() -> assertThat(server.ingress("web")).containsExactly(FIRST));

    speaker.report("n1", "n2");
    soon().untilAsserted(() -> assertThat(status().quarantined()).isEmpty());
    assertThat(server.ingress("web")).containsExactly(FIRST);
  }

  @Test
  void otherHostClaimsAnnouncedAddress_defendedNotMoved() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    term.tell(new Conflict(FIRST, "n1", "eth0", MacAddress.parse("02:00:00:00:00:99"), true));

    soon().until(() -> server.events("AddressConflict").size() == 1);
    steadily().untilAsserted(() -> assertThat(server.ingress("web")).containsExactly(FIRST));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newAllocator_respectsAStoredClaim_andAllocatesWithoutTheStore(boolean storeWorks) {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    server.delete("web");
    soon()
        .until(
            () -> speaker.plan().assignments().isEmpty() && !server.addressBook.claims().isEmpty());
    speaker.kit.stop(term);
    server.opened.forEach(FakeApiServer.Connection::close);
    server.addressBookWorks = storeWorks;
    term = start();

    server.apply(service("other"));

    soon()
        .untilAsserted(
            () -> assertThat(server.ingress("other")).containsExactly(storeWorks ? SECOND : FIRST));
  }

  @Test
  void takeover_eventNamesItsCause() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    String owner = speaker.owner(FIRST);
    String other = owner.equals("n1") ? "n2" : "n1";

    term.tell(new Announced(List.of(new Claim(FIRST, other, 9, true))));

    soon()
        .untilAsserted(
            () ->
                assertThat(server.events("FailedOver"))
                    .extracting(Event::message)
                    .containsExactly(
                        "%s took over from %s, which stopped responding".formatted(other, owner)));
    soon().untilAsserted(() -> assertThat(server.addressBook.moves()).containsKey(FIRST));
  }

  @Test
  void announcedTwice_oneEventPerNode() {
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    long epoch = speaker.plan().assignment(FIRST).orElseThrow().epoch();

    term.tell(new Announced(List.of(new Claim(FIRST, "n1", epoch, false))));
    term.tell(new Announced(List.of(new Claim(FIRST, "n1", epoch, false))));
    term.tell(new Announced(List.of(new Claim(FIRST, "n2", epoch, false))));

    soon().until(() -> server.events("nodeAssigned").size() >= 2);
    assertThat(server.events("nodeAssigned"))
        .extracting(Event::message)
        .containsExactly(
            "announcing from node \"n1\" with protocol \"layer2\"",
            "announcing from node \"n2\" with protocol \"layer2\"");
  }

  @Test
  void configurationProblem_isReportedOnce_andAgainIfItReturnsAfterAFix() {
    ConfigurationProblem problem =
        new ConfigurationProblem(
            new ObjectRef("v1", "ConfigMap", "metallb-system", "config", ""),
            "address-pools[0].addresses[0]",
            "is no range",
            "write FIRST-LAST");
    server.breakConfiguration(problem);
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");

    assertThat(server.events("InvalidConfiguration"))
        .singleElement()
        .satisfies(
            event ->
                assertThat(event.message())
                    .contains(
                        "ConfigMap metallb-system/config",
                        "address-pools[0].addresses[0]",
                        "write FIRST-LAST",
                        "the last valid configuration stays in force"));
    server.breakConfiguration();
    // When snapshots arrive together, only the newest is processed.
    soon()
        .until(() -> server.reported.problems().stream().noneMatch(ConfigurationProblem::isError));
    server.breakConfiguration(problem);
    soon().until(() -> server.events("InvalidConfiguration").size() == 2);
  }

  @Test
  void configurationProblems_areReportedForEachSpeaker_andEachSeverityHasItsEvent() {
    ObjectRef pool = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "n", "b", "");
    ConfigurationProblem error =
        new ConfigurationProblem(pool, "spec.addresses[0]", "overlaps a", "change it");
    ConfigurationProblem warning =
        ConfigurationProblem.warning(pool, "", "no advertisement covers this pool", "create one");
    ConfigurationProblem ignored = ConfigurationProblem.ignored(pool, "is ignored", "delete it");
    server.breakConfiguration(error, warning, ignored);
    server.apply(service("web"));
    awaitOwner(FIRST, "n1", "n2");
    soon().until(() -> server.reported != null && server.reported.problems().size() == 3);

    assertThat(server.reported.problems()).anyMatch(ConfigurationProblem::isError);
    assertThat(server.reported.nodes()).containsExactlyInAnyOrderElementsOf(Set.of("n1", "n2"));
    soon().until(() -> server.reported.speakers().contains("n1"));
    assertThat(server.events("InvalidConfiguration")).hasSize(1);
    assertThat(server.events("ConfigurationWarning"))
        .singleElement()
        .satisfies(event -> assertThat(event.message()).doesNotContain("last valid"));
    assertThat(server.events("ConfigurationIgnored")).hasSize(1);

    server.breakConfiguration(warning);
    soon()
        .until(() -> server.reported.problems().stream().noneMatch(ConfigurationProblem::isError));
  }

  @Test
  void statusShowsAssignedAddresses_adoptedNotWritten() {
    server.apply(service("web").assigned("default", "192.0.2.15"));

    awaitOwner(addresses("192.0.2.15").get(0), "n1", "n2");
    assertThat(server.written).isEmpty();
  }

  @Test
  void noPlanKnown_onlyANewlyAssignedAddressIsNewToTheLan() {
    IpAddress old = IpAddress.parse("192.0.2.15");
    server.apply(service("old").assigned("default", "192.0.2.15"));
    server.apply(service("new"));

    awaitOwner(old, "n1", "n2");
    awaitOwner(FIRST, "n1", "n2");
    assertThat(speaker.plan().assignment(old).orElseThrow().epoch()).isEqualTo(2);
    assertThat(speaker.plan().assignment(FIRST).orElseThrow().epoch()).isEqualTo(1);
  }
}
