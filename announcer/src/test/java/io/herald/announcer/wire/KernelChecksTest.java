package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses fake kernel files; the default route goes through eth0. */
class KernelChecksTest {

  private static final Link ETH0 = link("eth0", "192.168.1.1/24");
  private static final Link ETH1 = link("eth1", "10.0.1.1/24");
  private static final List<IpAddress> ON_BOTH =
      List.of(IpAddress.parse("192.168.1.210"), IpAddress.parse("10.0.1.210"));

  @TempDir private Path root;
  private KernelChecks checks;

  @BeforeEach
  void prepare() throws IOException {
    checks =
        new KernelChecks(
            root.resolve("sys"),
            root.resolve("proc"),
            root.resolve("route"),
            far -> Optional.of(IpAddress.parse("192.168.1.1")));
    for (String link : List.of("all", "eth0", "eth1")) {
      set(link, "arp_ignore", 0);
      set(link, "rp_filter", 0);
    }
  }

  private void set(String link, String name, int value) throws IOException {
    Path folder = Files.createDirectories(root.resolve("proc").resolve(link));
    Files.writeString(folder.resolve(name), value + "\n");
  }

  private static Link link(String name, String subnet) {
    return new Link(name, 2, new MacAddress(1), true, true, List.of(Cidr.parse(subnet)));
  }

  private List<WireProblem> problems(List<IpAddress> announced) {
    return checks.problems(
        List.of(ETH0, ETH1),
        announced.stream()
            .collect(Collectors.toMap(address -> address, address -> LinkSelection.ALL)));
  }

  @Test
  void ipvs_withoutStrictArp_isAProblemUntilItIsSet() throws IOException {
    assertThat(problems(ON_BOTH)).isEmpty();
    Files.createDirectories(root.resolve("sys/kube-ipvs0"));
    assertThat(problems(ON_BOTH))
        .extracting(WireProblem::kind)
        .containsExactly(WireProblem.Kind.KERNEL_ANSWERS);
    assertThat(problems(ON_BOTH).get(0).fix().toString()).contains("strictARP: true");
    set("all", "arp_ignore", 1);
    assertThat(problems(ON_BOTH)).isEmpty();
  }

  @Test
  void strictReversePathFilter_isAProblem_onAnAnnouncingInterfaceWithAnotherReturnPath()
      throws IOException {
    set("all", "rp_filter", 1);
    assertThat(problems(ON_BOTH))
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.subject()).isEqualTo("eth1");
              assertThat(problem.fix().toString()).contains("net.ipv4.conf.eth1.rp_filter to 2");
            });
    assertThat(problems(ON_BOTH.subList(0, 1))).isEmpty();
    set("eth1", "rp_filter", 2);
    assertThat(problems(ON_BOTH)).isEmpty();
  }

  @Test
  void filesThatCannotBeRead_areNoProblem() throws IOException {
    Files.createDirectories(root.resolve("sys/kube-ipvs0"));
    Files.delete(root.resolve("proc/all/arp_ignore"));
    Files.delete(root.resolve("proc/all/rp_filter"));
    assertThat(problems(ON_BOTH)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1, bond0.20, eth0, true",
    "2, bond0.20, eth0, true",
    "0, bond0.20, eth0, false",
    "2, eth0, eth0, false",
    "1, bond0.20, bond0.20, false"
  })
  void vlanWithoutAnAddress_dropsRequestsUnlessItHasARoute(
      int filter, String announcedOn, String routed, boolean drops) throws IOException {
    set("bond0.20", "rp_filter", filter);
    Files.writeString(root.resolve("route"), "Iface\tDestination\n" + routed + "\t00000000\n");
    var announced = Map.of(IpAddress.parse("10.20.0.210"), LinkSelection.of(List.of(announcedOn)));

    assertThat(checks.problems(List.of(ETH0, link("bond0.20", "fe80::1/64")), announced))
        .hasSize(drops ? 1 : 0)
        .allMatch(
            problem -> problem.fix().toString().contains("net/ipv4/conf/bond0.20/rp_filter to 0"));
  }

  @Test
  void strictFilter_onACardInTheSubnetThatDoesNotAnnounce_isNoProblem() throws IOException {
    set("all", "rp_filter", 1);
    var announced = Map.of(ON_BOTH.get(0), LinkSelection.of(List.of("eth0")));

    assertThat(checks.problems(List.of(ETH0, link("eth1", "192.168.1.2/24")), announced)).isEmpty();
  }
}
