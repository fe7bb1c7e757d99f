package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.IPV4;
import static io.herald.health.forwarding.SimulatedLan.IPV6;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.model.state.ServiceTestAnswer.Port;
import io.herald.model.state.ServiceTestAnswer.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how "n2" tests the Service default/web, which "n1" announces. */
class ServiceTesterTest {

  private static final Map<Long, ServicePort> HTTP = Map.of(1L, new ServicePort("TCP", 80));
  private static final Exposure OPEN = new Exposure(HTTP, false, List.of());
  private static final TestedService WEB = service("web", OPEN);

  private final List<Syn> sent = new ArrayList<>();
  private final List<Syn> cancelled = new ArrayList<>();
  private final List<ServiceTestAnswer> answers = new ArrayList<>();
  private final ServiceTester tester = new ServiceTester(sent::add, cancelled::add, 7);
  private final SimulatedLan lan = new SimulatedLan(3, 1);

  private static TestedService service(String name, Exposure exposure) {
    return new TestedService(new ServiceKey("default", name), exposure, Map.of(80, 30080));
  }

  private void start(String node, TestedService service, IpAddress address) {
    tester.start(lan.run(3).topology(node), service, address, answers::add);
  }

  private void reply(int index, boolean accepted) {
    Syn syn = sent.get(index);
    tester.replied(new Reply(syn.id(), syn.via(), accepted, true, false));
  }

  private ServiceTestAnswer finish() {
    for (int i = 0; i < ServiceTester.TICKS; i++) {
      tester.tick();
    }
    assertThat(answers).hasSize(1);
    return answers.remove(0);
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.200, 192.0.2.1", "2001:db8::200, 2001:db8::1"})
  void serviceAnswers_oneSynToEachPortIsEnough(String address, String node) {
    start("n2", WEB, IpAddress.parse(address));
    reply(0, true);
    reply(1, true);

    assertThat(tester.tick()).isFalse();
    assertThat(sent)
        .allMatch(syn -> syn.via().equals(lan.reports().get("n1").links().get(0).mac()))
        .map(syn -> syn.address() + " " + syn.port())
        .containsExactly(address + " 80", node + " 30080");
    assertThat(finish().ports())
        .containsExactly(new Port(80, Result.ACCEPTED, 30080, Result.ACCEPTED));
  }

  @Test
  void onlyTheNodePortReplies_theSynsAreRepeatedAndThenReset() {
    start("n2", WEB, IPV4);
    reply(1, false);

    assertThat(finish())
        .isEqualTo(
            new ServiceTestAnswer(
                Obstacle.NONE,
                "n1",
                List.of(new Port(80, Result.SILENT, 30080, Result.REFUSED)),
                false));
    assertThat(sent).hasSize(6);
    assertThat(cancelled).hasSize(5);
  }

  @Test
  void ownerDropsAllProbes_silenceCountsOnlyIfClientsFailToo() {
    lan.network = (from, via, address) -> Optional.of(via).filter(node -> !node.equals("n1"));
    lan.run(10);
    start("n2", WEB, IPV4);
    assertThat(finish().obstacle()).isEqualTo(Obstacle.PROBES_DROPPED);

    lan.failingClients.add(IPV4);
    start("n2", WEB, IPV4);
    assertThat(finish().obstacle()).isEqualTo(Obstacle.NONE);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a filter may drop only the nodes,  true,  false, 24, NO_CLIENT_FAILS",
    "clients fail too,                  true,  true,  24, NONE",
    "the tester is like a client,       false, false, 24, NONE",
    "clients come from another subnet,  false, false, 25, OTHER_SUBNET",
    "clients there fail too,            true,  true,  25, NONE"
  })
  void silence_countsOnlyIfClientsFareAlike(
      String name, boolean nodeRules, boolean clientsFail, int prefix, Obstacle expected) {
    if (clientsFail) {
      lan.failingClients.add(IPV4);
    }
    Topology seen = lan.run(3).topology("n2");
    var reports = new TreeMap<>(seen.reports());
    SpeakerReport owner = reports.get("n1");
    Link card = owner.links().get(0);
    var subnets = List.of(Cidr.parse("192.0.2.1/" + prefix));
    var links = List.of(new Link(card.name(), card.index(), card.mac(), true, true, subnets));
    reports.put(
        "n1",
        new SpeakerReport("n1", owner.memberId(), links, false)
            .withChecks(Optional.empty(), owner.checks())
            .withNodeRules(Optional.of(NodeRulesStatus.STARTING).filter(rules -> nodeRules)));

    tester.start(new Topology("n2", reports, seen.nodes(), seen.plan()), WEB, IPV4, answers::add);

    assertThat(finish())
        .returns(expected, ServiceTestAnswer::obstacle)
        .returns(clientsFail, ServiceTestAnswer::clientsFail);
  }

  @Test
  void testIsImpossibleOrForbidden_nothingIsSent() {
    start("n1", WEB, IPV4);
    start("n2", service("other", OPEN), IPV4);
    start("n2", WEB, IpAddress.parse("192.0.2.3"));
    start("n2", service("web", OPEN.withoutProbes()), IPV4);
    start("n2", service("web", new Exposure(HTTP, true, List.of())), IPV4);
    start("n2", service("web", Exposure.NONE), IPV4);

    assertThat(sent).isEmpty();
    assertThat(answers)
        .map(ServiceTestAnswer::obstacle)
        .containsExactly(
            Obstacle.NO_PATH,
            Obstacle.NO_OWNER,
            Obstacle.NO_OWNER,
            Obstacle.EXEMPT,
            Obstacle.SOURCE_RANGES,
            Obstacle.NO_TCP_PORT);
  }

  @Test
  void tooManyTestsRun_theNextIsRefused() {
    for (int i = 0; i <= ServiceTester.MAX_RUNNING; i++) {
      start("n2", WEB, IPV6);
    }

    assertThat(answers).containsExactly(ServiceTestAnswer.skipped(Obstacle.BUSY));
  }
}
