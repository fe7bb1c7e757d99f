package io.herald.datapath.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.local.script.GatewayRules.EgressDevice;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.NodeRulesAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a node has rules for a gateway. GatewayIT runs them in a kernel. */
class GatewaysTest {

  private static final IpAddress ADDRESS = IpAddress.parse("10.2.0.100");
  private static final String RULE = "fwd ip to 10.2.0.1 device \"eth1\"";

  private final FakeNetwork network = new FakeNetwork();
  private final AtomicInteger wakeUps = new AtomicInteger();
  private final Gateways gateways = new Gateways(network, wakeUps::incrementAndGet);
  private final List<Link> links = new ArrayList<>();
  private final Map<String, EgressDevice> ports = new TreeMap<>();
  private String gateway = "10.2.0.1";
  private Set<IpAddress> announced = Set.of();
  private long seconds;

  private void link(String name, String subnet, int mtu, String... bridgePorts) {
    int index = links.size() + 1;
    var mac = MacAddress.parse("02:00:00:00:00:0" + index);
    links.add(new Link(name, index, mac, true, true, List.of(Cidr.parse(subnet))));
    var members =
        Stream.of(bridgePorts).collect(Collectors.toMap(port -> port, port -> 10 + index));
    ports.put(
        name, new EgressDevice(new Device(name, index, mac, members), mtu, name.startsWith("tap")));
  }

  private void twoNetworks() {
    link("eth0", "10.1.0.11/24", 1500);
    link("eth1", "10.2.0.11/24", 1500);
  }

  private Gateways.Outcome update() {
    var entry =
        new NodeRulesAddress(
            ADDRESS, false, List.of(), List.of(), Optional.of(IpAddress.parse(gateway)));
    return gateways.update(
        List.of(entry), links, ports, announced, TimeUnit.SECONDS.toNanos(seconds));
  }

  private Gateways.Outcome afterProbe(boolean answered) {
    update();
    network.probes.get(network.probes.size() - 1).complete(answered);
    return update();
  }

  @Test
  void rule_isLoadedOnlyAfterTheGatewayHasAnswered() {
    twoNetworks();
    assertThat(update().script()).isEmpty();
    assertThat(update().pending()).isTrue();

    var outcome = afterProbe(true);

    assertThat(outcome.script())
        .contains(RULE, "egress device \"eth0\"")
        .doesNotContain("egress device \"eth1\"", "maxseg");
    assertThat(outcome.statuses())
        .containsExactly(new GatewayStatus(gateway, "eth1", true, "", ""));
    assertThat(network.probes).hasSize(1);
    assertThat(wakeUps).hasValue(1);
  }

  @Test
  void silentGateway_isReportedAfterThreeProbes_andAskedAgainEveryTenSeconds() {
    twoNetworks();
    assertThat(afterProbe(false).pending()).isTrue();
    assertThat(afterProbe(false).pending()).isTrue();
    var silent = afterProbe(false);
    assertThat(silent.pending()).isFalse();
    assertThat(silent.script()).isEmpty();
    assertThat(silent.statuses().get(0).problem()).isEqualTo("it does not answer ARP on eth1");

    seconds = 9;
    update();
    assertThat(network.probes).hasSize(3);
    seconds = 10;
    assertThat(afterProbe(true).script()).contains(RULE);
  }

  @Test
  void changedGateway_mustAnswerToo() {
    twoNetworks();
    afterProbe(true);
    gateway = "10.2.0.2";
    assertThat(update().script()).isEmpty();
  }

  @Test
  void gatewayOnAnotherNetwork_isReportedWithoutAProbe() {
    twoNetworks();
    gateway = "10.1.0.1";
    assertThat(update().statuses())
        .singleElement()
        .extracting(GatewayStatus::problem)
        .isEqualTo("no interface has both it and 10.2.0.100 in its subnets");
    assertThat(network.probes).isEmpty();
  }

  @Test
  void nodeWithoutThatNetwork_reportsItOnlyIfItAnnouncesTheAddress() {
    link("eth0", "10.1.0.11/24", 1500);
    assertThat(update().statuses()).isEmpty();
    announced = Set.of(ADDRESS);
    assertThat(update().statuses()).singleElement().matches(status -> !status.active());
  }

  @Test
  void nodeWithOnlyThatNetwork_needsNoHook() {
    link("eth1", "10.2.0.11/24", 1500);
    assertThat(afterProbe(true).script()).isEmpty();
  }

  @Test
  void bridge_getsAHookOnlyIfItHasTheDefaultRoute() {
    link("eth0", "10.1.0.11/24", 1500, "eno1");
    link("eth1", "10.2.0.11/24", 1500);
    link("br-1", "172.18.0.1/16", 9000, "veth1");
    assertThat(afterProbe(true).script())
        .contains("egress device \"eth0\"")
        .doesNotContain("br-1", "maxseg");
  }

  @Test
  void smallerMtu_lowersTheMss_andIsReportedForUdp() {
    link("eth0", "10.1.0.11/24", 9000);
    link("eth1", "10.2.0.11/24", 1500);
    var outcome = afterProbe(true);
    assertThat(outcome.script()).contains("maxseg size set 1460");
    assertThat(outcome.statuses().get(0).problem())
        .startsWith("UDP replies of more than 1500 bytes");
  }

  @Test
  void tunnel_getsNoHook_butAThirdNetworkDoes() {
    twoNetworks();
    link("tap0", "10.88.0.1/24", 2800);
    link("eth2", "10.3.0.11/24", 1500);

    assertThat(afterProbe(true).script()).contains("eth0", "eth2").doesNotContain("tap0", "maxseg");
  }

  @Test
  void silentDefaultRouter_isReportedWithTheRemedy_untilItAnswers() {
    twoNetworks();
    network.routers = List.of(IpAddress.parse("10.1.0.1"));
    afterProbe(true);
    for (; seconds < 20; seconds += 10) {
      assertThat(afterProbe(false).statuses().get(0).problem()).isEmpty();
    }

    var outcome = afterProbe(false);
    assertThat(outcome.script()).contains(RULE);
    assertThat(outcome.statuses().get(0).fix()).contains("ip neigh replace 10.1.0.1 dev eth0");

    seconds += 10;
    assertThat(afterProbe(true).statuses().get(0).problem()).isEmpty();
  }
}
