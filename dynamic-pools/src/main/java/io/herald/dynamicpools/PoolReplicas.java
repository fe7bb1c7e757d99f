package io.herald.dynamicpools;

import static io.herald.model.json.Json.field;

import akka.actor.typed.Behavior;
import com.google.gson.JsonObject;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.actors.serialization.Codec;
import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.state.NetworkStateJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The two kinds of replicated data for DHCP and IPv6 prefix pools, and their JSON formats: the
 * allocator's {@link PoolDemand}, and each speaker's {@link PoolReport}. Nothing is written unless
 * the cluster has such a pool.
 */
public final class PoolReplicas {
  /**
   * The prefix of the keys under which the {@link PoolDemand} and the {@link PoolReport}s are
   * replicated.
   */
  public static final String PREFIX = "pools-";

  public static final ReplicatedReports<PoolDemand> DEMAND =
      new ReplicatedReports<>(
          new ReplicatedTable(PREFIX + "demand-"),
          Codec.json(PoolReplicas::writeDemand, PoolReplicas::readDemand));

  /**
   * Each speaker's replicated report of its DHCP results and the IPv6 prefixes that it observes, by
   * node name.
   */
  public static final ReplicatedReports<PoolReport> REPORTS =
      new ReplicatedReports<>(
          new ReplicatedTable(PREFIX + "report-"),
          Codec.json(PoolReplicas::writeReport, PoolReplicas::readReport));

  private static final String ALL = "all";

  private PoolReplicas() {}

  /**
   * Returns an actor that passes the allocator's current {@link PoolDemand}, and every later one,
   * to the listener.
   */
  static Behavior<?> followDemand(Consumer<PoolDemand> listener) {
    return DEMAND.follow(values -> listener.accept(values.getOrDefault(ALL, PoolDemand.NONE)));
  }

  /**
   * Returns the actor through which the allocator replicates its {@link PoolDemand} to all
   * speakers.
   */
  public static Behavior<ReplicaWriter.Command<PoolDemand>> demandWriter() {
    return ReplicaWriter.create(DEMAND, ALL);
  }

  private static JsonObject writeDemand(PoolDemand demand) {
    return Json.object(
        field("dhcp", Json.array(demand.dhcp(), PoolReplicas::writePool)),
        field("prefixLinks", demand.prefixLinks()));
  }

  private static PoolDemand readDemand(JsonObject json) {
    return new PoolDemand(
        Json.objects(json, "dhcp").stream().map(PoolReplicas::readPool).toList(),
        Json.texts(json, "prefixLinks"));
  }

  private static JsonObject writePool(DhcpPool pool) {
    return Json.object(
        field("name", pool.name()),
        field("subnet", pool.subnet()),
        field("avoidBuggyIPs", pool.avoidBuggyIps()),
        field("excluded", pool.excluded()),
        field("leases", Json.array(pool.leases(), NetworkStateJson::write)));
  }

  private static DhcpPool readPool(JsonObject json) {
    return new DhcpPool(
        Json.text(json, "name"),
        Cidr.parse(Json.text(json, "subnet")),
        Boolean.parseBoolean(Json.text(json, "avoidBuggyIPs")),
        Json.texts(json, "excluded").stream().map(IpRange::parse).toList(),
        NetworkStateJson.leases(json));
  }

  private static JsonObject writeReport(PoolReport report) {
    JsonObject links = new JsonObject();
    report
        .prefixes()
        .forEach((link, seen) -> links.add(link, Json.array(seen, PoolReplicas::writePrefix)));
    return Json.object(
        field("lane", report.memberId()),
        field("subnets", report.subnets()),
        field("leases", Json.array(report.leases(), NetworkStateJson::write)),
        field("prefixes", links));
  }

  private static PoolReport readReport(JsonObject json) {
    JsonObject links = Json.child(json, "prefixes");
    Map<String, List<ObservedPrefix>> prefixes = new HashMap<>();
    for (String link : links.keySet()) {
      prefixes.put(link, Json.objects(links, link).stream().map(PoolReplicas::readPrefix).toList());
    }
    return new PoolReport(
        new MemberId(Json.text(json, "lane")),
        Json.texts(json, "subnets").stream().map(Cidr::parse).toList(),
        NetworkStateJson.leases(json),
        prefixes);
  }

  private static JsonObject writePrefix(ObservedPrefix seen) {
    return Json.object(
        field("prefix", seen.prefix()),
        field("router", seen.router()),
        field("since", seen.since()),
        field("steady", seen.steady()),
        field("routed", seen.routed()));
  }

  private static ObservedPrefix readPrefix(JsonObject json) {
    return new ObservedPrefix(
        Cidr.parse(Json.text(json, "prefix")),
        MacAddress.parse(Json.text(json, "router")),
        Long.parseLong(Json.text(json, "since")),
        Boolean.parseBoolean(Json.text(json, "steady")),
        Boolean.parseBoolean(Json.text(json, "routed")));
  }
}
