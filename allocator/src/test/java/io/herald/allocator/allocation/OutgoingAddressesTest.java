package io.herald.allocator.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutgoingAddressesTest {
  private static final IpAddress OLD = IpAddress.parse("192.0.2.10");
  private static final IpAddress NEW = IpAddress.parse("192.0.2.11");
  private static final ServiceKey WEB = new ServiceKey("default", "web");

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the write is under way,         PENDING, true,  web,      '',    false, true",
    "the write has failed,           FAILED,  true,  web,      '',    false, true",
    "a sharing Service stays,        FAILED,  true,  web mail, mail,  false, true",
    "the write has succeeded,        DONE,    true,  web,      '',    false, false",
    "the Service gets no other,      FAILED,  false, web,      '',    false, false",
    "it was announced for another,   FAILED,  true,  mail,     mail,  false, false",
    "another Service has received it, FAILED, true,  web,      mail,  false, false",
    "another host uses it,           FAILED,  true,  web,      '',    true,  false"
  })
  void oldAddress_staysAnnouncedOnlyUntilItIsReplaced(
      String name,
      PendingWrite.State state,
      boolean replaced,
      String planned,
      String holder,
      boolean quarantined,
      boolean stays) {
    SortedSet<ServiceKey> services = new TreeSet<>();
    Stream.of(planned.split(" ", -1))
        .forEach(each -> services.add(new ServiceKey("default", each)));
    Plan plan =
        Plan.of(
            new PlanVersion(1, 1),
            List.of(new Assignment(OLD, services, List.of(), 1)),
            Plan.EMPTY.pools());
    var write =
        new PendingWrite(
            "uid", "1", List.of(OLD), replaced ? List.of(NEW) : List.of(), Optional.empty(), state);
    Map<ServiceKey, List<IpAddress>> announced =
        holder.isEmpty() ? Map.of() : Map.of(new ServiceKey("default", holder), List.of(OLD));

    var result =
        OutgoingAddresses.addTo(
            announced, Map.of(WEB, write), plan, quarantined ? Set.of(OLD) : Set.of());

    assertThat(result.getOrDefault(WEB, List.of())).isEqualTo(stays ? List.of(OLD) : List.of());
    assertThat(result).containsAllEntriesOf(announced);
  }
}
