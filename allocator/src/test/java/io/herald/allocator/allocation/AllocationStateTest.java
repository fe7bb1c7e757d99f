package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.allocator.allocation.AllocationState.WriteResult;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests decisions not yet written to the API server: each is made once, and never reverted by a
 * stale snapshot.
 */
class AllocationStateTest {

  private final Apiserver api =
      Apiserver.with(pool("p", "10.0.0.1-10.0.0.9")).apply(service("a").created(5));

  @Test
  void staleSnapshot_afterTheDecision_neitherRepeatsNorReverts() {
    List<StatusUpdate> writes = api.decide();
    ClusterSnapshot stale = api.snapshot();
    writes.forEach(api::write);
    api.published();
    assertThat(api.decide(stale)).isEmpty();
    assertThat(api.held).containsKey(api.get("a").key());
    assertThat(api.published()).isEmpty();
    assertThat(api.state.pendingWrites()).hasSize(1);
    assertThat(api.decide()).isEmpty();
    assertThat(api.state.pendingWrites()).isEmpty();
  }

  @Test
  void undeliveredDecision_itsAddressIsNotGivenToAnotherService() {
    api.decide();
    api.apply(service("older").created(1));
    assertThat(api.decide())
        .singleElement()
        .satisfies(
            update -> {
              assertThat(update.service().key().name()).isEqualTo("older");
              assertThat(update.ingress()).extracting(Object::toString).containsExactly("10.0.0.2");
            });
  }

  @Test
  void failedWrite_isRepeatedWithTheSameAddress() {
    StatusUpdate update = api.decide().get(0);
    api.published();
    api.state =
        api.state.withWriteResults(
            List.of(new WriteResult(update, new StatusResult.Failed("no answer"))));
    api.apply(service("older").created(1));
    List<StatusUpdate> writes = api.decide();
    assertThat(writes).contains(update).hasSize(2);
    assertThat(api.published()).containsExactly("IPAllocated: Assigned IP [\"10.0.0.2\"]");
    assertThat(api.decide()).isEmpty();
  }

  @Test
  void addressesInStatus_includeAnAddressOnceItsStatusIsWritten() {
    StatusUpdate update = api.decide().get(0);
    ServiceKey key = update.service().key();
    assertThat(api.state.held()).containsEntry(key, update.ingress());
    assertThat(api.state.addressesInStatus(api.snapshot())).containsEntry(key, List.of());
    assertThat(
            api.state
                .withWriteResults(List.of(new WriteResult(update, new StatusResult.Conflict())))
                .addressesInStatus(api.snapshot()))
        .containsEntry(key, List.of());
    assertThat(
            api.state
                .withWriteResults(List.of(new WriteResult(update, new StatusResult.Failed("no"))))
                .addressesInStatus(api.snapshot()))
        .containsEntry(key, List.of());
    // The watch does not show it yet.
    assertThat(
            api.state
                .withWriteResults(List.of(new WriteResult(update, new StatusResult.Written("2"))))
                .addressesInStatus(api.snapshot()))
        .containsEntry(key, update.ingress());
  }

  @Test
  void severalWriteResults_eachAppliesToItsOwnService() {
    api.apply(service("b"));
    List<StatusUpdate> writes = api.decide();
    StatusUpdate written = writes.get(0);
    StatusUpdate failed = writes.get(1);

    AllocationState after =
        api.state.withWriteResults(
            List.of(
                new WriteResult(written, new StatusResult.Written("2")),
                new WriteResult(failed, new StatusResult.Failed("no answer"))));

    assertThat(after.addressesInStatus(api.snapshot()))
        .containsEntry(written.service().key(), written.ingress())
        .containsEntry(failed.service().key(), List.of());
    assertThat(api.decide()).isEmpty();
    api.state = after;
    assertThat(api.decide()).containsExactly(failed);
  }

  @Test
  void failureOfAnOlderWrite_isIgnored() {
    StatusUpdate first = api.decide().get(0);
    api.write(first);
    api.decide();
    AllocationState before = api.state;
    assertThat(
            before.withWriteResults(
                List.of(new WriteResult(first, new StatusResult.Failed("no answer")))))
        .isEqualTo(before);
  }

  @Test
  void conflict_serviceChangedMeanwhile_sameAddressIsWrittenFromTheNewVersion() {
    StatusUpdate lost = api.decide().get(0);
    api.apply(api.edit("a").labels(java.util.Map.of("x", "y")));
    assertThat(api.write(lost)).isFalse();
    api.published();
    StatusUpdate again = api.decide().get(0);
    assertThat(again.ingress()).isEqualTo(lost.ingress());
    assertThat(api.write(again)).isTrue();
    assertThat(api.published()).isEmpty();
    assertThat(api.decide()).isEmpty();
  }

  @Test
  void statusChangedExternally_winsOverTheUndeliveredDecision() {
    api.decide();
    api.apply(api.edit("a").ingress("10.0.0.7"));
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.0.0.7");
  }

  @Test
  void statusClearedExternally_isRestored() {
    api.apply(service("b").created(1));
    api.reconcile();
    api.apply(api.edit("a").ingress(), service("c").created(0));
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.0.0.2");
    assertThat(api.status("b")).containsExactly("10.0.0.1");
    assertThat(api.status("c")).containsExactly("10.0.0.3");
  }

  @Test
  void deletedAndRecreated_holdsNothing_butAClaim() {
    api.reconcile();
    api.apply(service("b").loadBalancerIp("10.0.0.1"));
    api.delete("a").apply(service("a").uid("another").created(9));
    api.reconcile();
    assertThat(api.status("b")).containsExactly("10.0.0.1");
    assertThat(api.status("a")).hasSize(1).doesNotContain("10.0.0.1");
  }

  @Test
  void configurationChanged_whileTheWriteIsInFlight_waitsForIt() {
    StatusUpdate first = api.decide().get(0);
    api.pools(pool("q", "10.1.0.1/32"));
    assertThat(api.decide()).isEmpty();
    api.write(first);
    api.published();
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.1.0.1");
    assertThat(api.published()).hasSize(3).last().asString().startsWith("AddressRenumbered: ");
  }

  @Test
  void addressClaimedByEditingAStatus_staysWithItsHolder() {
    api.reconcile();
    api.apply(service("thief").created(0).ingress("10.0.0.1"));
    api.reconcile();
    assertThat(api.status("a")).containsExactly("10.0.0.1");
    assertThat(api.status("thief")).containsExactly("10.0.0.2");
  }

  @Test
  void restart_everyAddress_isAdoptedBeforeAnyIsAssigned() {
    Apiserver old =
        Apiserver.with(pool("p", "10.0.0.1-10.0.0.9"))
            .apply(
                service("pending").created(0),
                service("asks").created(0).loadBalancerIp("10.0.0.2"),
                service("x").created(7).assigned("p", "10.0.0.1"),
                service("y").created(8).assigned("p", "10.0.0.2"),
                service("z").created(9).assigned("p", "10.0.0.4"));
    old.reconcile();
    assertThat(old.status("x")).containsExactly("10.0.0.1");
    assertThat(old.status("y")).containsExactly("10.0.0.2");
    assertThat(old.status("z")).containsExactly("10.0.0.4");
    assertThat(old.status("pending")).containsExactly("10.0.0.3");
    assertThat(old.status("asks")).isEmpty();
  }

  @Test
  void restart_twoHoldersThatMayNotShare_olderKeeps() {
    Apiserver old =
        Apiserver.with(pool("p", "10.0.0.1-10.0.0.9"))
            .apply(
                service("young").created(7).assigned("p", "10.0.0.1"),
                service("old").created(3).assigned("p", "10.0.0.1"));
    old.reconcile();
    assertThat(old.status("old")).containsExactly("10.0.0.1");
    assertThat(old.status("young")).containsExactly("10.0.0.2");
  }
}
