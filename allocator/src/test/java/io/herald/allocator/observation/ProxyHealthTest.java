package io.herald.allocator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.history.LocalTraffic.ProxyCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyHealthTest {

  @ParameterizedTest
  @CsvSource({"'', true", "10.0.0.1, false", "fd00::1, false"})
  void nodeServes_onceItsKubeProxyHasThePodInEveryFamily(String lagging, boolean serves) {
    ProxyHealth proxy = (host, port) -> CompletableFuture.completedFuture(!host.equals(lagging));
    var check =
        new ProxyCheck(new ServiceKey("default", "s"), "a", List.of("10.0.0.1", "fd00::1"), 30000);

    assertThat(proxy.servesAll(check)).isCompletedWithValue(serves);
  }
}
