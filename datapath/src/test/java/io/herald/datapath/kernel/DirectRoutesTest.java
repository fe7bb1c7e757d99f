package io.herald.datapath.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DirectRoutesTest {

  @Test
  void attachedTo_usesTheLongestPrefix() {
    var routes =
        new DirectRoutes(
            Map.of(
                Cidr.parse("10.0.0.0/8"),
                2,
                Cidr.parse("10.244.1.0/24"),
                3,
                Cidr.parse("fd00::/64"),
                4,
                Cidr.parse("10.5.0.0/16"),
                DirectRoutes.ROUTED));

    assertThat(routes.attachedTo(IpAddress.parse("10.244.1.9"))).contains(3);
    assertThat(routes.attachedTo(IpAddress.parse("10.244.2.9"))).contains(2);
    assertThat(routes.attachedTo(IpAddress.parse("fd00::9"))).contains(4);
    assertThat(routes.attachedTo(IpAddress.parse("10.5.0.9"))).isEmpty();
    assertThat(routes.attachedTo(IpAddress.parse("192.0.2.1"))).isEmpty();
  }

  @Test
  @Tag("io")
  void read_findsTheLoopbackNetwork() throws IOException {
    assertThat(DirectRoutes.read().attachedTo(IpAddress.parse("127.0.0.2"))).contains(1);
  }
}
