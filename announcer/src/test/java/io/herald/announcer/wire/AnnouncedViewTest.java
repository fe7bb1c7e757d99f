package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class AnnouncedViewTest {
  private final Map<IpAddress, WireEntry> answers = new ConcurrentHashMap<>();
  private final AnnouncedView announced = new AnnouncedView(answers);

  @Test
  void addressesThatChangeWhileTheyAreRead_failNoReader() {
    List<Collection<?>> views =
        List.of(announced.values(), announced.keySet(), announced.entrySet());
    for (Collection<?> view : views) {
      for (int i = 1; i <= 100; i++) {
        IpAddress address = IpAddress.parse("192.0.2." + i);
        answers.put(address, new WireEntry(address, LinkSelection.ALL));
      }
      assertThat(view.stream().toList()).hasSize(100);
      assertThat(view.stream().peek(one -> answers.clear()).toList()).hasSizeBetween(1, 99);
    }
  }
}
