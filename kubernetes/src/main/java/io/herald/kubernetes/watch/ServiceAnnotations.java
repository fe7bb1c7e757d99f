package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.configuration.Spelling;
import io.herald.model.json.Json;
import io.herald.model.snapshot.IneffectiveField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the Service annotations that Herald understands, and finds annotations that are misspelled
 * or have no effect. The values of all other annotations are dropped when a Service is read.
 */
public final class ServiceAnnotations {

  /**
   * The name, without its prefix, of the annotation in which the allocator records the pool of a
   * Service's address. It is read for every type of Service, because it remains when a Service
   * stops being a LoadBalancer.
   */
  static final String ALLOCATED_FROM = "ip-allocated-from-pool";

  static final String ALLOW_SHARED_IP = "allow-shared-ip";

  /**
   * The annotation with which a Service of any type asks Herald to announce addresses that Herald
   * did not allocate, such as those in {@code spec.externalIPs}.
   */
  static final String ANNOUNCE_FOREIGN = "herald.io/announce-foreign";

  static final String ADDRESSES = "herald.io/addresses";
  static final String SPREAD = "herald.io/spread";

  /**
   * The full names of all Service annotations that Herald understands. Each of MetalLB's
   * annotations occurs with both of its prefixes, {@code metallb.io} and {@code
   * metallb.universe.tf}.
   */
  public static final List<String> ALL =
      Stream.concat(
              Stream.of(
                  "herald.io/preferred-node",
                  ADDRESSES,
                  SPREAD,
                  "herald.io/virtual-mac",
                  ANNOUNCE_FOREIGN),
              Stream.of("address-pool", "loadBalancerIPs", ALLOW_SHARED_IP, ALLOCATED_FROM)
                  .flatMap(name -> Stream.of("metallb.io/" + name, "metallb.universe.tf/" + name)))
          .toList();

  private static final List<String> ADDRESS_REQUESTS =
      ALL.stream()
          .filter(name -> name.matches(".*/(address-pool|addresses|loadBalancerIPs)"))
          .toList();

  private static final int MAX_REPORTED = 3;

  private ServiceAnnotations() {}

  /**
   * Returns warnings, by field path, for a Service's annotations that look like misspellings of
   * those that Herald understands, and for its labels that should be annotations. There are at most
   * three of each.
   */
  static Map<String, IneffectiveField> ineffective(JsonObject service) {
    JsonObject metadata = Json.child(service, "metadata");
    Map<String, IneffectiveField> fields = new HashMap<>();
    Json.child(metadata, "annotations").keySet().stream()
        .filter(name -> !ALL.contains(name))
        .sorted()
        .flatMap(name -> intendedName(name).map(known -> Map.entry(name, known)).stream())
        .limit(MAX_REPORTED)
        .forEach(
            entry ->
                fields.put(
                    "metadata.annotations." + entry.getKey(),
                    new IneffectiveField(
                        "the annotation " + entry.getKey(),
                        "has no effect",
                        "write " + entry.getValue() + ", or remove it")));
    ALL.stream()
        .filter(
            name ->
                Json.child(metadata, "labels").has(name)
                    && !Json.child(metadata, "annotations").has(name))
        .limit(MAX_REPORTED)
        .forEach(
            name ->
                fields.put(
                    "metadata.labels." + name,
                    new IneffectiveField(
                        "the label " + name,
                        "has no effect",
                        "write it under metadata.annotations")));
    return Map.copyOf(fields);
  }

  /**
   * Returns a warning, by field path, if a ClusterIP or NodePort Service requests an address or a
   * pool in an annotation, which works only for type LoadBalancer. Headless Services get no
   * warning, because Helm charts often copy annotations to them.
   */
  public static Map<String, IneffectiveField> ignored(JsonObject service) {
    JsonObject annotations = Json.child(Json.child(service, "metadata"), "annotations");
    JsonObject spec = Json.child(service, "spec");
    if (!Set.of("", "ClusterIP", "NodePort").contains(Json.text(spec, "type"))
        || Json.text(spec, "clusterIP").equals("None")
        || annotations.has(ANNOUNCE_FOREIGN)) {
      return Map.of();
    }
    return ADDRESS_REQUESTS.stream()
        .filter(annotations::has)
        .findFirst()
        .map(
            name ->
                Map.of(
                    "metadata.annotations." + name,
                    new IneffectiveField(
                        "the annotation " + name,
                        "has no effect, because spec.type is not LoadBalancer",
                        "set spec.type to LoadBalancer, or remove the annotation")))
        .orElse(Map.of());
  }

  /** Returns the Herald or MetalLB annotation that {@code name} probably misspells. */
  public static Optional<String> intendedName(String name) {
    if (name.matches("(herald\\.io|metallb\\.io|metallb\\.universe\\.tf)/.*")) {
      return Optional.of(Spelling.nearest(name, ALL));
    }
    String withPrefix = name.contains("/") ? name : "metallb.io/" + name;
    return ALL.stream()
        .filter(known -> Spelling.isNearly(withPrefix, known))
        .min(String::compareTo);
  }
}
