package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.PauseRecovery;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseRecoveryTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  private final List<String> timeline = RecordingWire.newTimeline();
  private final RecordingWire wire = new RecordingWire("a", timeline);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nobody has taken over,    false, false, withdraw probe announce",
    "another host answers,     true,  false, withdraw probe",
    "it was being handed over, false, true,  withdraw",
  })
  void address_isAnsweredAgainWithoutAnActor_onlyIfItIsFree(
      String what, boolean taken, boolean leaving, String steps) {
    var planned =
        new Assignment(VIP, new TreeSet<>(), List.of(new Candidate("a", LinkSelection.ALL)), 4);
    wire.announce(new AnnouncedAddress(new Claim(VIP, "a", 4, false), planned, 0, leaving));
    timeline.clear();
    if (taken) {
      wire.putOtherHost(VIP, new MacAddress(2));
    }

    assertThat(PauseRecovery.run(wire)).isCompletedWithValue(Set.of(VIP));

    assertThat(timeline).as(what).map(step -> step.split(" ")[1]).containsExactly(steps.split(" "));
  }
}
