package io.herald.allocator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedWritesTest {

  private static final long KNOWN = FailedWrites.LOG_INTERVAL.toNanos();

  private final List<String> said = new ArrayList<>();
  private final FailedWrites failures = new FailedWrites();

  private void fail(ServiceKey service, String reason, long nanos) {
    failures
        .add(service, reason, nanos)
        .ifPresent(more -> said.add(service + ": " + reason + ", more: " + more));
  }

  private static String forbidden(ServiceKey service) {
    return "403 services \"%s\" is forbidden: cannot patch resource \"services/status\" in the namespace \"%s\""
        .formatted(service.name(), service.namespace());
  }

  @Test
  void manyServices_forbidden_isLoggedOnce() {
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 10_000; i++) {
        ServiceKey service = new ServiceKey("team-" + i % 7, "s" + i);
        fail(service, forbidden(service), round * 5_000_000_000L);
      }
    }
    assertThat(said)
        .singleElement()
        .asString()
        .contains("team-0/s0: 403 services \"s0\" is forbidden");
  }

  @Test
  void anotherReason_isLoggedToo() {
    ServiceKey service = new ServiceKey("default", "web");
    fail(service, forbidden(service), 0);
    fail(service, "Service default/web: 422 not an address", 1);
    fail(new ServiceKey("a", "b"), "Service a/b: 422 not an address", 2);
    assertThat(said).hasSize(2);
    assertThat(said.get(1)).endsWith("422 not an address, more: 0");
  }

  @Test
  void sameReason_afterAWhile_isLoggedAgainWithTheRepeatCount() {
    ServiceKey service = new ServiceKey("default", "web");
    for (int i = 0; i < 4; i++) {
      fail(service, "no answer", i);
    }
    fail(service, "no answer", KNOWN);
    assertThat(said)
        .containsExactly("default/web: no answer, more: 0", "default/web: no answer, more: 3");
  }
}
