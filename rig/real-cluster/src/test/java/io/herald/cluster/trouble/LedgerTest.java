package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private final Ledger ledger = new Ledger();

  @Test
  void serviceThatLosesItsAddress_isDetected() {
    ledger.add("a");
    ledger.see("a", Set.of("10.0.0.1"));
    ledger.see("a", Set.of("10.0.0.1", "fd00::1"));
    assertThat(ledger.takeBroken()).isEmpty();
    ledger.see("a", Set.of("fd00::1"));
    assertThat(ledger.takeBroken())
        .singleElement()
        .asString()
        .startsWith("a had ")
        .endsWith(" and has [fd00::1]");
  }

  @Test
  void addressOfTwoServices_isDetected() {
    ledger.add("a");
    ledger.add("b");
    ledger.see("a", Set.of("10.0.0.1"));
    ledger.see("b", Set.of("10.0.0.1"));
    assertThat(ledger.takeBroken()).containsExactly("a and b both have [10.0.0.1]");
  }

  @Test
  void addressOfADeletedService_isFree() {
    ledger.add("a");
    ledger.add("b");
    ledger.see("a", Set.of("10.0.0.1"));
    ledger.remove("a");
    ledger.see("b", Set.of("10.0.0.1"));
    ledger.see("a", Set.of());
    assertThat(ledger.takeBroken()).isEmpty();
  }
}
