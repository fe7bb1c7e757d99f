package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CiliumConfigMapTest {
  @ParameterizedTest
  @CsvSource({"'', true", "example.com/herald, false", "io.cilium/l2-announcer, true"})
  void byDefault_ciliumServesServicesWithoutAClass_andItsOwnClasses(String name, boolean serves) {
    assertThat(CiliumConfigMap.UNKNOWN.assignsAddresses(name)).isEqualTo(serves);
  }

  @ParameterizedTest
  @CsvSource({"nodeipam, '', true", "nodeipam, example.com/herald, false", "lbipam, '', false"})
  void nodeIpam_servesServicesWithoutAClass(String ipam, String name, boolean serves) {
    var config = new CiliumConfigMap(Json.object(Map.of("default-lb-service-ipam", ipam)));
    assertThat(config.assignsNodeAddresses(name)).isEqualTo(serves);
  }
}
