package io.herald.speaker.adapters;

import io.herald.model.net.Link;
import io.herald.model.report.CarrierLoss;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the last time that an interface with an address had no carrier. Other nodes see only
 * silence then. Not thread-safe.
 */
final class CarrierLosses {
  private Map<String, Instant> lostAt = Map.of();
  private Optional<CarrierLoss> last = Optional.empty();

  void update(List<Link> links, Instant time) {
    Instant now = time.truncatedTo(ChronoUnit.MILLIS);
    Map<String, Instant> next = new HashMap<>();
    for (Link link : links) {
      Instant since = lostAt.get(link.name());
      if (!link.carrier()) {
        next.put(link.name(), since == null ? now : since);
      } else if (since != null
          && link.subnets().stream().anyMatch(subnet -> !subnet.address().isLinkLocal())) {
        last = Optional.of(new CarrierLoss(link.name(), since, now));
      }
    }
    lostAt = next;
  }

  Optional<CarrierLoss> last() {
    return last;
  }
}
