package io.herald.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.testing.Pools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReservationReaderTest {
  private static final Map<IpAddress, String> WEB = Map.of(IpAddress.parse("10.0.0.1"), "shop/web");

  private final List<ConfigurationProblem> problems = new ArrayList<>();

  private Map<IpAddress, String> read(String text) {
    var ref = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "herald", "lan", "");
    var source = new ResourceSource(ref, Map.of(), new JsonObject(), false).withReservations(text);
    return ReservationReader.read(source, Pools.pool("lan", "10.0.0.0/29"), problems::add);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.1=shop/web",
        " 10.0.0.1 = shop/web ,",
        "\r\n10.0.0.1=shop/web\r\n10.0.0.1=shop/web\r\n"
      })
  void entry_asUsersTypeIt_isRead(String text) {
    assertThat(read(text)).isEqualTo(WEB);
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.2=web,          is not an address and a Service",
    "shop/db=10.0.0.2,      is not an address and a Service",
    "10.0.0.2=Shop/db,      is not an address and a Service",
    "10.0.0.2,              is not an address and a Service",
    "10.0.1.2=shop/db,      does not give out",
    "10.0.0.1=shop/db,      is reserved for shop/web"
  })
  void wrongEntry_isReported_andCostsNoOther(String entry, String reason) {
    assertThat(read("10.0.0.1=shop/web," + entry)).isEqualTo(WEB);
    assertThat(problems)
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.message()).contains(entry, reason);
              assertThat(problem.isInvalidating()).isFalse();
            });
  }
}
