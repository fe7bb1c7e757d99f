package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServiceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServiceStatusBacklogTest {

  @Test
  void anyHistory_changes_areThoseOfAFullComparison() {
    Random random = new Random(1);
    var backlog = new ServiceStatusBacklog<ServiceStatus>(status -> status);
    Map<ServiceKey, Set<ServiceStatus>> wanted = new HashMap<>();
    Map<String, ServiceStatusObject> objects = new HashMap<>();
    for (int step = 0; step < 1000; step++) {
      ServiceKey service = new ServiceKey("default", "s" + random.nextInt(4));
      var status =
          new ServiceStatus(
              new ServiceStatus.Subject(service, "n" + random.nextInt(2)),
              new TreeSet<>(Set.of("eth" + random.nextInt(2))));
      String name = "l2-" + random.nextInt(6);
      switch (random.nextInt(4)) {
        case 0 -> wanted.put(service, Set.of(status));
        case 1 -> wanted.remove(service);
        case 2 ->
            objects.put(
                name, new ServiceStatusObject(Optional.of(status.subject()), Optional.of(status)));
        default -> objects.remove(name);
      }

      assertThat(backlog.changes(Map.copyOf(wanted), Map.copyOf(objects)))
          .containsExactlyInAnyOrderElementsOf(
              ServiceStatusChange.between(
                  wanted.values().stream().flatMap(Set::stream).collect(Collectors.toSet()),
                  objects));
    }
  }
}
