package io.herald.allocator.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.snapshot.UsedPorts;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedAddressesTest {

  private static final IpRange RANGE = IpRange.parse("10.0.0.1-10.0.0.9");
  private static final UsedPorts PORTS = new UsedPorts(List.of(new ServicePort("TCP", 80)), true);

  @Test
  void search_afterALowerAddressIsAdded_findsIt() {
    SharedAddresses shared = new SharedAddresses(Direction.UP);
    IpAddress high = IpAddress.parse("10.0.0.5");
    IpAddress low = IpAddress.parse("10.0.0.2");
    shared.add(high);
    assertThat(shared.first(RANGE, RANGE.last(), PORTS, address -> false)).isEmpty();
    shared.add(low);
    assertThat(shared.first(RANGE, RANGE.last(), PORTS, low::equals)).contains(low);
  }

  @Test
  void search_repeated_resumesAfterTheAddressesThatDidNotFit() {
    SharedAddresses shared = new SharedAddresses(Direction.UP);
    shared.add(RANGE.first());
    assertThat(shared.first(RANGE, RANGE.last(), PORTS, address -> false)).isEmpty();
    shared.add(RANGE.last());
    assertThat(shared.first(RANGE, RANGE.last(), PORTS, address -> true)).contains(RANGE.last());
    assertThat(shared.first(RANGE, RANGE.first(), PORTS, address -> true)).isEmpty();
    assertThat(shared.first(RANGE, RANGE.last(), new UsedPorts(List.of(), true), address -> true))
        .contains(RANGE.first());
  }
}
