package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.Objects;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
@Tag("slow")
class SlowCheckTest {

  @Test
  void slowCheck_doesNotMultiplyDelayOfNextService() throws InterruptedException {
    Semaphore checks = new Semaphore(0);
    ServiceGate.Check slow =
        namespaces -> {
          checks.release();
          FakeApiServer.delay(Duration.ofMillis(1500));
          return true;
        };
    try (ServiceGate gate = new ServiceGate(new ClusterStore(false).services, slow)) {
      gate.start();
      for (String name : List.of("first", "second")) {
        var service = JsonParser.parseString(Objects.service(name)).getAsJsonObject();
        gate.put(Kind.SERVICES.read().apply(service));
        assertThat(checks.tryAcquire(14, TimeUnit.SECONDS)).as(name).isTrue();
      }
    }
  }
}
