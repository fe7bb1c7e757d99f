package io.herald.lab.bench.failover;

import io.herald.lab.network.LabException;
import java.time.Duration;
import java.util.List;

/** The table of failures. */
final class Scenarios {
  private Scenarios() {}

  /** All scenarios, in order. */
  static List<Scenario> all(boolean shortened) {
    return List.of(
        OwnerPowersOff.scenario(),
        AllocatorPowersOff.scenario(),
        SpeakerIsKilled.scenario(),
        LinkIsCut.scenario(),
        OneOfTwoPowersOff.scenario(),
        ApiDownThenPowerOff.scenario(),
        RollingRestart.scenario(),
        OwnerIsPaused.scenario(),
        Partition.scenario("F9", length(shortened, Duration.ofMinutes(2))),
        // This partition lasts longer than any timeout for an unreachable speaker.
        Partition.scenario("F9L", length(shortened, Duration.ofMinutes(15))),
        BusyMachine.scenario(length(shortened, Duration.ofMinutes(5))),
        ManyAddresses.scenario(),
        OtherHostHoldsAddress.scenario(),
        OwnerLosesItsNetwork.scenario(),
        HeraldReplacesAnother.scenario());
  }

  private static Duration length(boolean shortened, Duration whole) {
    return shortened ? Duration.ofSeconds(20) : whole;
  }

  /**
   * Returns the scenarios with these names, in the given order, or all scenarios if no name is
   * given.
   *
   * @throws LabException if a name is unknown
   */
  static List<Scenario> select(List<String> names, boolean shortened) {
    var all = all(shortened);
    return names.isEmpty() ? all : names.stream().map(name -> named(name, all)).toList();
  }

  private static Scenario named(String name, List<Scenario> all) {
    return all.stream()
        .filter(scenario -> scenario.id().equalsIgnoreCase(name.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                new LabException(
                    "no scenario "
                        + name
                        + "; there are "
                        + String.join(", ", all.stream().map(Scenario::id).toList())));
  }
}
