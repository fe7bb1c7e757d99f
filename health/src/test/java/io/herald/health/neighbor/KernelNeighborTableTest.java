package io.herald.health.neighbor;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.neighbor.KernelNeighborTable.Neighbor;
import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelNeighborTableTest {

  @Test
  void neighbors_areRoutersThenNeighbors_withoutUnresponsiveOnes(@TempDir Path folder)
      throws IOException {
    Files.writeString(
        folder.resolve("route"),
        """
        Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
        eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
        eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
        """);
    Files.writeString(
        folder.resolve("ipv6_route"),
        """
        00000000000000000000000000000000 00 00000000000000000000000000000000 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth0
        fd000000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 00000100 00000001 00000000 00000001     eth0
        """);
    Files.writeString(
        folder.resolve("arp"),
        """
        IP address       HW type     Flags       HW address            Mask     Device
        192.168.1.12     0x1         0x0         00:00:00:00:00:00     *        eth0
        192.168.1.50     0x1         0x2         02:00:00:00:00:50     *        eth0
        """);
    assertThat(new KernelNeighborTable(folder).neighbors())
        .containsExactly(
            new Neighbor(IpAddress.parse("192.168.1.1"), "eth0", true),
            new Neighbor(IpAddress.parse("fe80::1"), "eth0", true),
            new Neighbor(IpAddress.parse("192.168.1.50"), "eth0", false));
  }

  @Test
  void neighbors_nothingToRead_areEmpty(@TempDir Path folder) {
    assertThat(new KernelNeighborTable(folder).neighbors()).isEmpty();
  }
}
