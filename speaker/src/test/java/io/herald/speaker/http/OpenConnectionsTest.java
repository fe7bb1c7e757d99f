package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenConnectionsTest {
  private static final Set<IpAddress> ADDRESSES =
      Set.of(IpAddress.parse("192.168.1.210"), IpAddress.parse("fd00::210"));

  /** The table has the format of Linux 6. */
  @Test
  void established_toTheseAddresses_areCounted(@TempDir Path folder) throws IOException {
    Path table =
        Files.writeString(
            folder.resolve("nf_conntrack"),
            """
            ipv4     2 tcp      6 86399 ESTABLISHED src=192.168.1.3 dst=192.168.1.210 sport=40022 dport=80 src=10.244.1.7 dst=192.168.1.11 sport=8080 dport=3021 [ASSURED] mark=0 zone=0 use=2
            ipv6     10 tcp      6 300 ESTABLISHED src=fd00:0000:0000:0000:0000:0000:0000:0003 dst=fd00:0000:0000:0000:0000:0000:0000:0210 sport=1 dport=80 src=fd01::7 dst=fd00::11 sport=8080 dport=1 [ASSURED] mark=0 zone=0 use=2
            ipv4     2 udp      17 117 src=192.168.1.3 dst=192.168.1.210 sport=5000 dport=443 src=10.244.1.7 dst=192.168.1.11 sport=443 dport=5000 [ASSURED] mark=0 zone=0 use=2
            ipv4     2 udp      17 20 src=192.168.1.3 dst=192.168.1.210 sport=5001 dport=53 src=10.244.1.7 dst=192.168.1.11 sport=53 dport=5001 mark=0 zone=0 use=2
            ipv4     2 tcp      6 100 TIME_WAIT src=192.168.1.3 dst=192.168.1.210 sport=40023 dport=80 src=10.244.1.7 dst=192.168.1.11 sport=8080 dport=3022 [ASSURED] mark=0 zone=0 use=2
            ipv4     2 tcp      6 86399 ESTABLISHED src=192.168.1.11 dst=10.96.0.1 sport=1 dport=443 src=192.168.1.210 dst=192.168.1.210 sport=6443 dport=1 [ASSURED] mark=0 zone=0 use=2
            something else
            """);
    assertThat(OpenConnections.countInFile(table, ADDRESSES, client -> false))
        .hasValue(Map.of(IpAddress.parse("192.168.1.210"), 2L, IpAddress.parse("fd00::210"), 1L));
    assertThat(
            OpenConnections.countInFile(table, ADDRESSES, IpAddress.parse("192.168.1.3")::equals))
        .as("without the clients on this node")
        .hasValue(Map.of(IpAddress.parse("fd00::210"), 1L));
    assertThat(OpenConnections.countInFile(table, Set.of(), client -> false)).hasValue(Map.of());
  }

  @Test
  void kernelWithoutTheTable_returnsUnknownInsteadOfZero(@TempDir Path folder) {
    assertThat(OpenConnections.countInFile(folder.resolve("none"), ADDRESSES, client -> false))
        .isEmpty();
  }
}
