package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.PlanVersion;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RoutingTableTest {

  private static List<RoutedAddress> addresses(int number) {
    Offer offer = new Offer(32, 0, Set.of(), Set.of(), new TreeSet<>(Set.of("n1", "n2", "n3")), 0);
    List<RoutedAddress> addresses = new ArrayList<>();
    IpAddress address = IpAddress.parse("10.100.0.1");
    for (int i = 0; i < number; i++, address = address.next()) {
      ServiceKey service = new ServiceKey("default", "service-" + i);
      addresses.add(new RoutedAddress(address, service, List.of(offer)));
    }
    return addresses;
  }

  @Test
  void oneMoreOfThousandAddresses_isOneMessageBelowAKilobyte() {
    List<List<RoutedAddress>> before = new Table<>(Neighbors.NONE, addresses(1000)).split();
    List<List<RoutedAddress>> changed =
        new ArrayList<>(new Table<>(Neighbors.NONE, addresses(1001)).split());
    changed.removeAll(before);
    assertThat(changed)
        .singleElement()
        .satisfies(
            part ->
                assertThat(
                        ReplicatedCodecs.ROUTING_PART.write(
                            new Table.Part<>(new PlanVersion(1, 1), part)))
                    .hasSizeLessThan(1000));
  }
}
