package io.herald.allocator.report;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefusedStatusesTest {

  private static final StatusUpdate UPDATE =
      new StatusUpdate(
          service("web").build(), List.of(IpAddress.parse("192.168.1.210")), Optional.of("a"));

  private final List<Event> events = new ArrayList<>();
  private final RefusedStatuses refused = new RefusedStatuses(events::add, "n1");

  @Test
  void refusedOnce_isNotReported() {
    refused.refused(UPDATE, "busy");
    refused.reset(UPDATE.service().key());
    refused.refused(UPDATE, "busy");
    assertThat(events).isEmpty();
  }

  @Test
  void refusedRepeatedly_isReportedOnceWithTheServersMessage() {
    for (int i = 0; i < 100; i++) {
      refused.refused(UPDATE, "failed calling webhook, port " + i);
    }
    assertThat(events)
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.reason()).isEqualTo("StatusRefused");
              assertThat(event.regarding()).isEqualTo(UPDATE.service().ref());
              assertThat(event.message()).contains("192.168.1.210", "failed calling webhook");
            });
  }
}
