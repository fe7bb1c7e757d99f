package io.herald.commands.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code check} finds in a pool's annotation {@code herald.io/gateway}. */
class CheckGatewayTest {

  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: dmz, namespace: herald-system, annotations: {herald.io/gateway: "%s"}}
      spec: {addresses: [%s]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: dmz, namespace: herald-system}
      """;

  private Commands commands;

  @BeforeEach
  void inFolder(@TempDir Path folder) {
    commands = new Commands(folder);
  }

  private int check(String... documents) throws Exception {
    return commands.herald("check", "-f", commands.file("objects.yaml", documents));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "10.2.0.1", "10.2.0.1,fd00:2::1", " fe80::1  10.2.0.1 ", "10.2.0.1, 10.2.0.1"})
  void oneGatewayOfEachFamily_isAccepted(String value) throws Exception {
    assertThat(check(POOL.formatted(value, "10.2.0.96/28, 'fd00:2::100/120'"))).isZero();
    assertThat(commands.out()).startsWith("No problems found");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.2.0.1/24       | is not an IP address
          router.example    | is not an IP address
          10.2.0.1,10.2.0.2 | is one of several IPv4 gateways
          fd00:2::1         | is of an IP family in which the pool has no addresses
          10.2.0.97         | is one of the pool's own addresses
          224.0.0.2         | cannot be the address of a router
          0.0.0.0           | cannot be the address of a router
          """)
  void wrongGateway_isNamedWithItsFieldAndTheFix(String value, String reason) throws Exception {
    assertThat(check(POOL.formatted(value, "10.2.0.96/28"))).isEqualTo(1);
    assertThat(commands.out())
        .contains("dmz", "herald.io/gateway", reason, "give the router's address");
  }

  @Test
  void poolThatIsAlsoRouted_cannotHaveAGateway() throws Exception {
    String bgp =
        """
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: router, namespace: herald-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: all, namespace: herald-system}
        """;
    assertThat(check(POOL.formatted("10.2.0.1", "10.2.0.96/28"), bgp)).isEqualTo(1);
    assertThat(commands.out()).contains("a BGPAdvertisement covers this pool");
  }
}
