package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnLinksTest {
  private static Link link(int number, boolean carrier) {
    List<Cidr> subnets = List.of(Cidr.parse("10.0." + number + ".1/24"));
    return new Link("eth" + number, number + 2, new MacAddress(number), carrier, true, subnets);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.9, true,  false, true",
    "10.0.0.9, false, true,  false",
    "10.0.7.9, false, true,  true",
    "10.0.7.9, false, false, false"
  })
  void severalNamedInterfaces_theOneInTheSubnetNeedsItsCarrier(
      String address, boolean first, boolean second, boolean expected) {
    OwnLinks links = OwnLinks.UNKNOWN.with(List.of(link(0, first), link(1, second)));

    assertThat(
            links.hasCarrier(IpAddress.parse(address), LinkSelection.of(List.of("eth0", "eth1"))))
        .isEqualTo(expected);
  }
}
