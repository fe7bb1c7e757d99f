package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.watch.Stored;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.config.NetworkState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The tests use pools, whose status is a number that identifies which version was read. */
class ObjectCacheTest {
  private final AtomicInteger changes = new AtomicInteger();
  private final ObjectCache<PoolStatus> cache = new ObjectCache<>(changes::incrementAndGet);

  private static PoolStatus status(long assigned) {
    return new PoolStatus(assigned, 0, 0, 0, NetworkState.NONE);
  }

  private static JsonObject answer(int version, long assigned) {
    JsonObject object =
        JsonParser.parseString(
                "{\"metadata\":{\"name\":\"lan\",\"resourceVersion\":\"%d\"}}".formatted(version))
            .getAsJsonObject();
    object.add("status", PoolStatusObject.patch(status(0), status(assigned)).get("status"));
    return object;
  }

  private static Stored<String, PoolStatus> event(int version, long assigned) {
    return new Stored<>(
        "lan", String.valueOf(version), "", PoolStatusObject.read(answer(version, assigned)));
  }

  private Map<String, PoolStatus> all() {
    return cache.all().orElseThrow();
  }

  @Test
  void all_beforeTheList_isUnknown() {
    cache.put(event(1, 0));
    assertThat(cache.all()).isEmpty();
    cache.replaceAll(List.of());
    assertThat(all()).isEmpty();
    cache.absent();
    assertThat(cache.all()).isEmpty();
  }

  @Test
  void put_ownWrite_isNotAChange() {
    cache.replaceAll(List.of(event(1, 0)));
    int before = changes.get();

    cache.recordWrite(status(5), answer(2, 5));
    cache.put(event(2, 5));

    assertThat(changes).hasValue(before);
    assertThat(all()).containsEntry("lan", status(5));
  }

  @Test
  void put_olderThanOwnWrite_isIgnored() {
    cache.replaceAll(List.of(event(1, 0)));
    int before = changes.get();
    cache.recordWrite(status(5), answer(3, 5));

    cache.put(event(2, 1));
    assertThat(all()).containsEntry("lan", status(5));
    cache.put(event(3, 5));
    assertThat(changes).hasValue(before);
  }

  @Test
  void put_editedManuallyAfterOwnWrite_isAChange() {
    cache.replaceAll(List.of(event(1, 0)));
    cache.recordWrite(status(5), answer(2, 5));
    cache.put(event(2, 5));
    int before = changes.get();

    cache.put(event(4, 99));

    assertThat(changes).hasValue(before + 1);
    assertThat(all()).containsEntry("lan", status(99));
  }

  @Test
  void wrote_afterTheWatchHasShownIt_waitsForNothing() {
    cache.replaceAll(List.of(event(1, 0)));
    cache.put(event(2, 5));
    cache.recordWrite(status(5), answer(2, 5));

    cache.put(event(3, 99));

    assertThat(all()).containsEntry("lan", status(99));
  }

  @Test
  void remove_deletedManually_isAChange() {
    cache.replaceAll(List.of(event(1, 0)));
    int before = changes.get();

    cache.remove(event(2, 0));

    assertThat(changes).hasValue(before + 1);
    assertThat(all()).isEmpty();
  }

  @Test
  void wrote_deletedBeforeTheResponseArrived_staysDeleted() {
    cache.replaceAll(List.of(withUid(event(1, 0))));
    cache.remove(withUid(event(1, 0)));

    JsonObject late = answer(2, 5);
    late.getAsJsonObject("metadata").addProperty("uid", "u1");
    cache.recordWrite(status(5), late);

    assertThat(all()).isEmpty();
  }

  private static Stored<String, PoolStatus> withUid(Stored<String, PoolStatus> object) {
    return new Stored<>(object.key(), object.version(), "u1", object.value());
  }
}
