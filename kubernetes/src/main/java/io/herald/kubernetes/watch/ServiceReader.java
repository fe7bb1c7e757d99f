package io.herald.kubernetes.watch;

import static io.herald.kubernetes.watch.ObjectReader.addresses;
import static io.herald.kubernetes.watch.ObjectReader.metadata;
import static io.herald.kubernetes.watch.ObjectReader.nonEmpty;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.Selection;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts the JSON of a Service into a {@link Service}, and accepts any content. It keeps only the
 * fields that Herald uses and limits their size, because users may create thousands of Services of
 * the maximum size.
 */
final class ServiceReader {

  private static final String SOURCE_RANGES =
      "service.beta.kubernetes.io/load-balancer-source-ranges";

  /**
   * The number of {@code spec.externalIPs} that are kept. It is one more than Herald announces, so
   * that the allocator can detect and report a Service that has too many.
   */
  private static final int MAX_EXTERNAL_IPS = Service.MAX_EXTERNAL_IPS + 1;

  /**
   * The length above which the message of a Service's status condition is truncated. Herald's own
   * messages are shorter, so they are read back unchanged.
   */
  private static final int MAX_MESSAGE_LENGTH = 1024;

  /**
   * The number of addresses in a Service's status that are kept. Herald assigns at most 32, and
   * some other load balancers list one for each node.
   */
  private static final int MAX_INGRESS = 256;

  static final Selection SELECTION =
      ObjectReader.LABELS
          .and(
              ServiceAnnotations.ALL.stream()
                  .map("metadata annotations "::concat)
                  .toArray(String[]::new))
          .and(
              "metadata annotations " + Selection.OTHER_NAMES,
              "metadata creationTimestamp",
              "spec type",
              "spec loadBalancerClass",
              "spec loadBalancerIP",
              "spec externalTrafficPolicy",
              "spec trafficDistribution",
              "spec healthCheckNodePort",
              "spec ipFamilyPolicy",
              "spec ipFamilies",
              "spec clusterIP",
              "spec clusterIPs",
              "spec externalIPs",
              "spec ports name",
              "spec ports port",
              "spec ports protocol",
              "spec selector",
              "spec sessionAffinity",
              "spec loadBalancerSourceRanges",
              "metadata annotations " + SOURCE_RANGES,
              "status loadBalancer ingress ip",
              "status loadBalancer ingress hostname",
              "status conditions")
          .withLimit(MAX_INGRESS, "status loadBalancer ingress")
          .withLimit(
              // Limit the maps and lists below to one item more than Herald accepts in any of them,
              // so that a Service with too many can still be recognized.
              ServicePort.MAX_PORTS + 1,
              "metadata labels",
              "spec ports",
              "spec selector",
              "spec externalIPs",
              "spec loadBalancerSourceRanges",
              "status conditions");

  private ServiceReader() {}

  static Service read(JsonObject object) {
    JsonObject metadata = metadata(object);
    JsonObject spec = Json.child(object, "spec");
    JsonObject status = Json.child(object, "status");
    List<JsonObject> entries = Json.objects(status, "loadBalancer", "ingress");
    List<IpAddress> addresses =
        addresses(entries.stream().map(entry -> Json.text(entry, "ip")).toList());
    boolean loadBalancer = "LoadBalancer".equals(Json.text(spec, "type"));
    boolean announcesForeign = announcesForeign(metadata);
    boolean relevant = loadBalancer || announcesForeign;
    Map<String, String> annotations = annotations(metadata, relevant);
    boolean shares =
        annotations.keySet().stream().anyMatch(ServiceAnnotation.ALLOW_SHARED_IP.keys()::contains);
    boolean local = "Local".equals(Json.text(spec, "externalTrafficPolicy"));
    ServiceKey key = ObjectReader.key(object);
    Map<String, String> labels = relevant ? ObjectReader.labels(object) : Map.of();
    List<ServicePort> ports =
        shares || annotations.containsKey(ServiceAnnotation.SPREAD.key()) ? ports(spec) : List.of();
    var omissions = new Omissions(!Labels.fit(labels), ports.size() > ServicePort.MAX_PORTS, false);
    Exposure exposure = loadBalancer ? exposure(metadata, spec) : Exposure.NONE;
    boolean probed =
        !"false"
            .equalsIgnoreCase(annotations.getOrDefault(ServiceAnnotation.PROBE.key(), "").strip());
    return new Service(
        key,
        Json.text(metadata, "uid"),
        Json.text(metadata, "resourceVersion"),
        time(Json.text(metadata, "creationTimestamp")),
        omissions.labels() ? Map.of() : labels,
        annotations,
        loadBalancer,
        nonEmpty(Json.text(spec, "loadBalancerClass")),
        nonEmpty(Truncation.shorten(Json.text(spec, "loadBalancerIP"))),
        local,
        Json.number(spec, "healthCheckNodePort"),
        policy(Json.text(spec, "ipFamilyPolicy")),
        families(spec),
        addresses(clusterIps(spec)),
        omissions.ports() ? List.of() : ports,
        shares && local ? Truncation.shorten(Json.map(spec, "selector")) : Map.of(),
        addresses,
        addresses.size() != entries.size()
            || entries.stream().anyMatch(entry -> !Json.text(entry, "hostname").isEmpty()),
        conditions(status),
        relevant && "PreferSameNode".equals(Json.text(spec, "trafficDistribution")),
        announcesForeign ? externalIps(spec) : List.of(),
        probed && (relevant || key.equals(ServiceKey.API_SERVER)) ? probePort(metadata, spec) : 0,
        hasAffinity(spec),
        probed ? exposure : exposure.withoutProbes(),
        loadBalancer ? ServiceAnnotations.ineffective(object) : ServiceAnnotations.ignored(object),
        omissions);
  }

  private static Exposure exposure(JsonObject metadata, JsonObject spec) {
    List<JsonObject> named = Json.objects(spec, "ports");
    List<ServicePort> numbers = ports(spec);
    Map<Long, ServicePort> ports = new HashMap<>();
    for (int i = 0; i < Math.min(numbers.size(), Exposure.MAX_PORTS); i++) {
      ports.put(Hashes.name(Json.text(named.get(i), "name")), numbers.get(i));
    }
    List<String> ranges = sourceRanges(metadata, spec);
    return new Exposure(
        ports,
        !ranges.isEmpty(),
        ranges.stream().limit(Exposure.MAX_RANGES).flatMap(ServiceReader::network).toList(),
        Hashes.name(new TreeMap<>(Json.map(spec, "selector")).toString()));
  }

  private static List<String> sourceRanges(JsonObject metadata, JsonObject spec) {
    List<String> field = Json.texts(spec, "loadBalancerSourceRanges");
    String annotation = Json.text(metadata, "annotations", SOURCE_RANGES);
    return field.isEmpty() && !annotation.isBlank() ? List.of(annotation.split(",", -1)) : field;
  }

  /**
   * Parses one of a Service's {@code loadBalancerSourceRanges}. An invalid range yields nothing, so
   * it allows no client.
   */
  private static Stream<Cidr> network(String range) {
    try {
      Cidr cidr = Cidr.parse(range.strip());
      return Stream.of(new Cidr(cidr.network(), cidr.prefixLength()));
    } catch (IllegalArgumentException e) {
      return Stream.empty();
    }
  }

  /**
   * Returns the port to which speakers may send TCP probes for this Service: its first TCP port, or
   * 0 if it has none. Also returns 0 if the Service has source ranges, which may drop the probes,
   * or session affinity, which would send them all to one pod.
   */
  private static int probePort(JsonObject metadata, JsonObject spec) {
    if (!sourceRanges(metadata, spec).isEmpty() || hasAffinity(spec)) {
      return 0;
    }
    return ports(spec).stream()
        .filter(port -> port.protocol().equals("TCP"))
        .mapToInt(ServicePort::port)
        .findFirst()
        .orElse(0);
  }

  private static boolean hasAffinity(JsonObject spec) {
    return "ClientIP".equals(Json.text(spec, "sessionAffinity"));
  }

  private static boolean announcesForeign(JsonObject metadata) {
    return "true"
        .equalsIgnoreCase(
            Json.text(metadata, "annotations", ServiceAnnotation.ANNOUNCE_FOREIGN.key()));
  }

  private static List<IpAddress> externalIps(JsonObject spec) {
    return addresses(Json.texts(spec, "externalIPs")).stream()
        .distinct()
        .limit(MAX_EXTERNAL_IPS)
        .toList();
  }

  private static Instant time(String text) {
    try {
      return text.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException e) {
      return Instant.EPOCH;
    }
  }

  private static Map<String, String> annotations(JsonObject metadata, boolean relevant) {
    JsonObject all = Json.child(metadata, "annotations");
    Map<String, String> ours = new HashMap<>();
    // Read the pool annotation for every type of Service, because it remains when a Service stops
    // being a LoadBalancer.
    for (String name : ServiceAnnotations.ALL) {
      if (all.has(name) && (relevant || ServiceAnnotation.ALLOCATED_FROM.keys().contains(name))) {
        ours.put(name, Truncation.shorten(Json.text(all, name)));
      }
    }
    return ours;
  }

  /**
   * Returns the conditions in a Service's status that Herald writes, by type and without their
   * transition times.
   */
  private static Map<String, ServiceCondition> conditions(JsonObject status) {
    Map<String, ServiceCondition> conditions = new HashMap<>();
    for (JsonObject each : Json.objects(status, "conditions")) {
      String type = Json.text(each, "type");
      if (ServiceCondition.isOurs(type)) {
        conditions.put(
            type,
            new ServiceCondition(
                type,
                "True".equals(Json.text(each, "status")),
                Truncation.shorten(Json.text(each, "reason")),
                Truncation.shorten(Json.text(each, "message"), MAX_MESSAGE_LENGTH)));
      }
    }
    return conditions;
  }

  private static List<String> clusterIps(JsonObject spec) {
    List<String> all = Json.texts(spec, "clusterIPs");
    return all.isEmpty() ? List.of(Json.text(spec, "clusterIP")) : all;
  }

  private static IpFamilyPolicy policy(String text) {
    return switch (text) {
      case "PreferDualStack" -> IpFamilyPolicy.PREFER_DUAL_STACK;
      case "RequireDualStack" -> IpFamilyPolicy.REQUIRE_DUAL_STACK;
      default -> IpFamilyPolicy.SINGLE_STACK;
    };
  }

  private static List<IpFamily> families(JsonObject spec) {
    return Json.texts(spec, "ipFamilies").stream()
        .flatMap(name -> Stream.of(IpFamily.values()).filter(f -> f.toString().equals(name)))
        .toList();
  }

  private static List<ServicePort> ports(JsonObject spec) {
    return Json.objects(spec, "ports").stream()
        .map(
            port ->
                new ServicePort(
                    nonEmpty(Json.text(port, "protocol")).orElse("TCP"), Json.number(port, "port")))
        .toList();
  }
}
