package io.herald.speaker.http;

import static io.herald.model.json.Json.array;
import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.allocator.AllocatorStatus;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.AddressList;
import io.herald.model.api.Move;
import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.NetworkState;
import io.herald.model.json.Records;
import io.herald.model.state.AllocatorSection.LastMove;
import io.herald.model.state.AllocatorSection.ObjectProblem;
import io.herald.model.state.AllocatorSection.UnannouncedAddress;
import io.herald.model.state.AllocatorSection.UnassignedService;
import io.herald.model.state.NetworkStateJson;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Writes an {@link AllocatorStatus} as the section {@code allocator} of {@code /state}. The plan is
 * left out, because it has its own section.
 */
final class AllocatorFormat {
  /** How many free ranges and reservations of a pool the live page gets, which polls often. */
  private static final int SHOWN = 50;

  private AllocatorFormat() {}

  /**
   * Returns the status as JSON. Unless this speaker's allocator is writing the plan, the result has
   * only the fields {@code running}, {@code holding} and {@code term}, which describe the election.
   */
  static JsonElement write(AllocatorStatus status) {
    JsonObject state =
        object(
            field("running", status.running()),
            field("holding", status.holding()),
            field("term", status.term()));
    if (status.planning()) {
      state.addProperty("planning", true);
      state.addProperty("apiReachable", status.apiReachable());
      state.addProperty("configured", status.configured());
      state.add("problems", array(status.problems(), AllocatorFormat::problem));
      state.add("pools", array(status.pools(), AllocatorFormat::pool));
      status
          .decision()
          .pass()
          .ifPresent(
              pass -> {
                AddressList list = new AddressList(pass);
                state.add("ranges", array(list.pools(), pool -> ranges(pool, list.free(pool))));
              });
      state.add("unassigned", entries(status.unassigned(), UnassignedService::new));
      state.add(
          "unannounced",
          entries(
              status.unannounced(),
              (address, why) -> new UnannouncedAddress(address, why.message())));
      state.add(
          "quarantined", array(new TreeSet<>(status.quarantined().keySet()), address -> address));
      state.add("moves", entries(status.moves(), AllocatorFormat::move));
      state.add("cordoned", array(status.decision().cordonedNodes(), node -> node));
    }
    return state;
  }

  private static JsonElement ranges(AddressPool pool, List<String> free) {
    return object(
        field("pool", pool.name()),
        field("addresses", array(pool.ranges(), range -> range.first() + "-" + range.last())),
        field("free", array(free.stream().limit(SHOWN).toList(), range -> range)),
        field("freeCount", free.size()),
        field(
            "reserved",
            array(
                new TreeMap<>(pool.reservations()).entrySet().stream().limit(SHOWN).toList(),
                entry -> entry.getKey() + " for " + entry.getValue())),
        field("reservedCount", pool.reservations().size()));
  }

  private static LastMove move(String address, Move move) {
    return new LastMove(address, move.from(), move.to(), move.at().toString(), move.reason());
  }

  private static JsonElement problem(ConfigurationProblem problem) {
    return Records.write(
        new ObjectProblem(
            problem.severity().name().toLowerCase(Locale.ROOT),
            problem.object().toString(),
            problem.field(),
            problem.message(),
            problem.fix()));
  }

  private static JsonElement pool(PoolUsage usage) {
    JsonObject pool =
        object(
            field("pool", usage.pool()),
            field("assignedIPv4", usage.assignedIpv4()),
            field("assignedIPv6", usage.assignedIpv6()),
            field("availableIPv4", usage.availableIpv4()),
            field("availableIPv6", usage.availableIpv6()));
    if (!usage.network().equals(NetworkState.NONE)) {
      pool.add("network", NetworkStateJson.write(usage.network()));
    }
    return pool;
  }

  /** Returns a JSON array with one object for each entry of the map, sorted by key. */
  private static <K extends Comparable<K>, V> JsonElement entries(
      Map<K, V> map, BiFunction<String, V, Record> toRecord) {
    return array(
        new TreeMap<>(map).entrySet(),
        entry -> Records.write(toRecord.apply(entry.getKey().toString(), entry.getValue())));
  }
}
