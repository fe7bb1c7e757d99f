package io.herald.allocator.report;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MissingConfigurationTest {

  private static final ConfigurationProblem NOTHING =
      new ConfigurationProblem(
          new ObjectRef("v1", "ConfigMap", "herald-system", "config", ""),
          "",
          "there is no configuration",
          "create an IPAddressPool");

  private final List<Event> events = new ArrayList<>();
  private final MissingConfiguration unconfigured = new MissingConfiguration(events::add, "n1");

  private void see(Optional<Configuration> configuration, Service... services) {
    Map<ServiceKey, Service> byKey = new HashMap<>();
    for (Service service : services) {
      byKey.put(service.key(), service);
    }
    unconfigured.update(
        new ClusterSnapshot(
            byKey,
            Map.of(),
            Map.of(),
            Map.of(),
            configuration,
            List.of(NOTHING),
            PendingConfiguration.NONE),
        Service::loadBalancer);
  }

  @Test
  void noConfiguration_eachWaitingService_isNotifiedOnce_withTheFix() {
    Service waits = service("waits").build();
    see(Optional.empty(), waits, service("served").ingress("192.168.1.210").build());
    see(Optional.empty(), waits);

    assertThat(events)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.regarding()).isEqualTo(waits.ref());
              assertThat(event.reason()).isEqualTo("AllocationFailed");
              assertThat(event.message())
                  .isEqualTo(
                      "Failed to allocate IP for \"default/waits\": ConfigMap herald-system/config:"
                          + " there is no configuration; create an IPAddressPool");
            });
  }

  @Test
  void configurationExists_nothingIsReported() {
    see(
        Optional.of(new Configuration(List.of(), List.of(), BgpConfiguration.NONE)),
        service("waits").build());
    assertThat(events).isEmpty();
  }
}
