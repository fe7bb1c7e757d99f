package io.herald.datapath.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.kernel.FakeNft;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.local.script.MacRules;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.VirtualMacStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which MAC addresses a node accepts and sends from. ServedRulesIT runs the rules in a kernel. */
@Tag("io")
class VirtualMacsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.210");
  private static final MacAddress VIRTUAL = VirtualMacUse.macOf(ADDRESS);

  // No interface has these indexes, so the kernel refuses their unicast filters.
  private static final Device ETH0 = new Device("eth0", 2_000_000_000, new MacAddress(2), Map.of());
  private static final Device ETH1 = new Device("eth1", 2_000_000_001, new MacAddress(4), Map.of());

  private final Set<MacAddress> sources = new HashSet<>();
  private LinkSelection announced = LinkSelection.of(List.of("eth1"));
  private boolean peerRuns;
  private String rules = "";
  private long now;

  private final VirtualMacs macs =
      new VirtualMacs(FakeNft.answering(this::nft), new RecordingWire(), now);

  private final class RecordingWire implements VirtualMacIo {
    @Override
    public Map<IpAddress, LinkSelection> announcing(Set<IpAddress> addresses) {
      return Map.of(ADDRESS, announced);
    }

    @Override
    public void use(VirtualMacUse use) {}

    @Override
    public void send(String link, byte[] frame) {
      sources.add(new MacAddress(ByteBuffer.wrap(frame).getLong(6) >>> 16));
    }
  }

  /** Records a script, or lists the beacons that came back. */
  private String nft(String script) {
    rules += script;
    return peerRuns ? sources.toString() : "";
  }

  private static Link link(Device device, String subnet) {
    return new Link(
        device.name(), device.index(), device.mac(), true, true, List.of(Cidr.parse(subnet)));
  }

  private VirtualMacStatus sync() throws IOException, InterruptedException {
    rules = "";
    now += Duration.ofSeconds(2).toNanos();
    return macs.sync(
        Set.of(ADDRESS),
        Map.of(),
        List.of(link(ETH0, "198.51.100.1/24"), link(ETH1, "192.0.2.1/24")),
        Map.of("eth0", ETH0, "eth1", ETH1),
        now);
  }

  private Set<Device> accepting() {
    return Set.of(ETH0, ETH1).stream()
        .filter(
            device ->
                rules
                    .lines()
                    .anyMatch(
                        line ->
                            line.contains(device.index() + " {") && line.contains("" + VIRTUAL)))
        .collect(Collectors.toSet());
  }

  @Test
  void loneNode_acceptsTheVirtualMac_butSendsFromItOnlyAfterVerification() throws Exception {
    for (int round = 0; round < 5; round++) {
      assertThat(sync().inUse()).isEmpty();
      assertThat(accepting()).containsExactly(ETH1);
    }
    assertThat(sources).contains(MacRules.testMac(ETH1)).doesNotContain(VIRTUAL);

    peerRuns = true;
    assertThat(sync().inUse()).containsOnlyKeys(ADDRESS);
    assertThat(sources).contains(VIRTUAL);
  }

  @Test
  void severalNamedInterfaces_theOneInTheSubnetHasTheVirtualMac() throws Exception {
    announced = LinkSelection.of(List.of("eth0", "eth1"));
    peerRuns = true;
    sync();

    assertThat(sync().inUse()).isEqualTo(Map.of(ADDRESS, ETH1.mac()));
    assertThat(accepting()).containsExactly(ETH1);
  }
}
