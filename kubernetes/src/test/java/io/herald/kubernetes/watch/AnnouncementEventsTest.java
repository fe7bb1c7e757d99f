package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AnnouncementEventsTest {
  private final AnnouncementEvents events = new AnnouncementEvents();

  private void add(String namespace, int second, int version, String node, String protocol) {
    events.add(
        Json.parse(
            """
            {"metadata": {"namespace": "%s", "resourceVersion": "%d"},
             "involvedObject": {"namespace": "shop", "name": "web"},
             "lastTimestamp": "2027-01-10T10:00:0%dZ",
             "message": "announcing from node \\"%s\\" with protocol \\"%s\\""}
            """
                .formatted(namespace, version, second, node, protocol)));
  }

  @Test
  void lastEventOnLayer2_inTheServicesNamespace_namesTheNode() {
    add("shop", 2, 1000, "last", "layer2");
    add("shop", 2, 999, "same-second", "layer2");
    add("shop", 1, 998, "earlier", "layer2");
    add("shop", 3, 1001, "routing", "bgp");
    add("team", 3, 1002, "forged", "layer2");

    assertThat(events.nodes()).isEqualTo(Map.of(ServiceKey.parse("shop/web"), "last"));
  }
}
