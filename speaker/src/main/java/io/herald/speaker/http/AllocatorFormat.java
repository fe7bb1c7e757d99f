package io.herald.speaker.http;

import static io.herald.model.json.Json.array;
import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.allocator.AllocatorStatus;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.plan.Move;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.NetworkState;
import io.herald.model.net.IpAddress;
import io.herald.model.state.NetworkStateJson;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Writes the {@link AllocatorStatus} as JSON. The address plan has its own section. */
final class AllocatorFormat {
  private AllocatorFormat() {}

  /** An allocator that does not plan reports only that. */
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
      state.add("unassigned", reasons("service", status.unassigned(), reason -> reason));
      state.add("unannounced", reasons("address", status.unannounced(), Unannounced::message));
      state.add(
          "quarantined", array(new TreeSet<>(status.quarantined().keySet()), address -> address));
      state.add("moves", array(new TreeMap<>(status.moves()).entrySet(), AllocatorFormat::move));
    }
    return state;
  }

  private static JsonElement move(Map.Entry<IpAddress, Move> move) {
    return object(
        field("address", move.getKey()),
        field("from", move.getValue().from()),
        field("to", move.getValue().to()),
        field("at", move.getValue().at()),
        field("reason", move.getValue().reason()));
  }

  private static JsonElement problem(ConfigurationProblem problem) {
    return object(
        field("severity", problem.severity().name().toLowerCase(Locale.ROOT)),
        field("object", problem.object()),
        field("field", problem.field()),
        field("message", problem.message()),
        field("fix", problem.fix()));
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

  private static <K extends Comparable<K>, V> JsonElement reasons(
      String subject, Map<K, V> reasons, Function<V, String> describe) {
    return array(
        new TreeMap<>(reasons).entrySet(),
        entry ->
            object(
                field(subject, entry.getKey()), field("reason", describe.apply(entry.getValue()))));
  }
}
