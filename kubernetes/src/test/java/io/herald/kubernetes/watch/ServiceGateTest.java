package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.Objects;
import io.herald.model.snapshot.Service;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changes to a Service have to wait for the configuration. */
@Tag("io")
class ServiceGateTest {

  private static Service service(String path, String value) {
    JsonObject object = JsonParser.parseString(Objects.service("nginx")).getAsJsonObject();
    if (path != null) {
      JsonObject at = object;
      String[] names = path.split("[|]");
      for (int i = 0; i < names.length - 1; i++) {
        if (!at.has(names[i])) {
          at.add(names[i], new JsonObject());
        }
        at = at.getAsJsonObject(names[i]);
      }
      at.add(names[names.length - 1], JsonParser.parseString(value));
    }
    return ServiceReader.read(object);
  }

  private static final String ADDRESS = "{ingress: [{ip: 192.168.1.3}]}";

  @Test
  void newService_waitsUnlessItHasAnAddress() {
    assertThat(ServiceGate.mustWait(null, service(null, null))).isTrue();
    assertThat(ServiceGate.mustWait(null, service("status|loadBalancer", ADDRESS))).isFalse();
    assertThat(ServiceGate.mustWait(null, service("spec|type", "ClusterIP"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        // The fields in which the author requests an address.
        "spec|loadBalancerIP; 192.168.1.9; true",
        "spec|loadBalancerClass; other; true",
        "spec|ipFamilies; [IPv6]; true",
        "metadata|labels; {tier: web}; true",
        "metadata|annotations; {\"metallb.io/address-pool\": b}; true",
        // The fields that Herald writes, and fields unrelated to addresses.
        "metadata|annotations; {\"metallb.io/ip-allocated-from-pool\": b}; false",
        "status|loadBalancer; {ingress: [{ip: 192.168.1.3}]}; false",
        "spec|externalTrafficPolicy; Local; false",
        "spec|selector; {app: other}; false",
      })
  void changedService_waitsWhenItsAddressRequestChanged(String path, String value, boolean waits) {
    Service known = service(null, null);
    assertThat(ServiceGate.mustWait(known, service(path, value))).isEqualTo(waits);
  }

  @Test
  void serviceOfAnotherType_thatBecomesALoadBalancer_waits() {
    Service known = service("spec|type", "ClusterIP");
    assertThat(ServiceGate.mustWait(known, service(null, null))).isTrue();
    assertThat(ServiceGate.mustWait(service(null, null), known)).isFalse();
  }

  /**
   * If the Services arrived one by one, the allocator could not see which of them request an
   * address.
   */
  @Test
  void servicesThatHaveWaited_areSeenTogether() {
    ClusterStore store = new ClusterStore(false);
    try (ServiceGate services = new ServiceGate(store.services, namespaces -> true)) {
      services.replaceAll(
          IntStream.range(0, 1000)
              .mapToObj(i -> JsonParser.parseString(Objects.service("s" + i)).getAsJsonObject())
              .map(Kind.SERVICES.read())
              .toList());
      services.start();

      int seen = 0;
      for (long end = System.nanoTime() + 60_000_000_000L; seen == 0 && System.nanoTime() < end; ) {
        seen = store.take().services().size();
      }
      assertThat(seen).isEqualTo(1000);
    }
  }

  @Test
  void checkThatKeepsFailing_isReportedAfterAMinute_untilItSucceeds() {
    var upToDate = new AtomicBoolean();
    long begun = System.nanoTime();
    long later = begun + Duration.ofHours(1).toNanos();
    try (ServiceGate services =
        new ServiceGate(new ClusterStore(false).services, namespaces -> upToDate.get())) {
      services.put(
          Kind.SERVICES
              .read()
              .apply(JsonParser.parseString(Objects.service("s")).getAsJsonObject()));
      services.start();

      await().until(() -> services.lastingFailure(later).isPresent());
      assertThat(services.lastingFailure(begun + Duration.ofSeconds(59).toNanos())).isEmpty();
      upToDate.set(true);
      await().until(() -> services.lastingFailure(later).isEmpty());
    }
  }
}
