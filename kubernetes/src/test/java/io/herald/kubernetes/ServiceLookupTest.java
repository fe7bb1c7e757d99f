package io.herald.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceLookupTest {

  @Test
  void service_yieldsItsTcpPortsWithTheirNodePorts_andItsExemption() {
    var service =
        ServiceLookup.parse(
            Json.parse(
                """
                {"metadata": {"name": "dns", "namespace": "lan", "annotations": {"herald.io/probe": "false"}},
                 "spec": {"type": "LoadBalancer", "ports": [
                   {"name": "tcp", "port": 53, "protocol": "TCP", "nodePort": 30053},
                   {"name": "udp", "port": 53, "protocol": "UDP", "nodePort": 30054},
                   {"name": "web", "port": 80}]}}
                """));

    assertThat(service.nodePorts()).isEqualTo(Map.of(53, 30053, 80, 0));
    assertThat(service.exposure().probed()).isFalse();
  }
}
