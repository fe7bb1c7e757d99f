package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CiliumConfigMapTest {
  @ParameterizedTest
  @CsvSource({"'', true", "example.com/herald, false", "io.cilium/l2-announcer, true"})
  void byDefault_ciliumServesServicesWithoutAClass_andItsOwnClasses(String name, boolean serves) {
    assertThat(CiliumConfigMap.UNKNOWN.assignsAddresses(name)).isEqualTo(serves);
  }
}
