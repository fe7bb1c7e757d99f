package io.herald.allocator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.testing.ServiceBuilder;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GracePeriodsTest {
  @Test
  void sessionWhoseReasonKeepsChanging_isReportedAfterItsGracePeriod() {
    var grace = new GracePeriods();
    var service = ServiceBuilder.service("web").build();

    for (int second = 0; second <= 15; second++) {
      var down =
          new ServiceCondition(ServiceCondition.ANNOUNCED, false, "NoSession", "reason " + second);
      assertThat(grace.filter(service, Optional.of(down), second * 1_000_000_000L).isPresent())
          .isEqualTo(second == 15);
    }
  }
}
