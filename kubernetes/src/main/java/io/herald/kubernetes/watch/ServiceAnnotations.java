package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.configuration.Spelling;
import io.herald.model.json.Json;
import io.herald.model.snapshot.IneffectiveField;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds Service annotations that are misspelled or have no effect. The values of annotations that
 * are not a {@link ServiceAnnotation} are dropped when a Service is read.
 */
public final class ServiceAnnotations {

  /** The full names of all Service annotations that Herald understands. */
  public static final List<String> ALL = ServiceAnnotation.allKeys();

  private static final List<String> ADDRESS_REQUESTS =
      Stream.of(
              ServiceAnnotation.ADDRESSES,
              ServiceAnnotation.ADDRESS_POOL,
              ServiceAnnotation.LOAD_BALANCER_IPS)
          .flatMap(annotation -> annotation.keys().stream())
          .toList();

  /** The annotations whose invalid values no condition of the Service reports. */
  private static final List<String> FLAGS =
      List.of(ServiceAnnotation.PROBE.key(), ServiceAnnotation.UDP_SESSIONS.key());

  private static final int MAX_REPORTED = 3;

  private ServiceAnnotations() {}

  /**
   * Returns warnings, by field path, for a Service's annotations that look like misspellings of
   * those that Herald understands, and for its labels that should be annotations. There are at most
   * three of each. An invalid value of one of the {@link #FLAGS} also gets a warning.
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
    JsonObject annotations = Json.child(metadata, "annotations");
    for (String flag : FLAGS) {
      if (annotations.has(flag)
          && !Json.text(annotations, flag).strip().matches("(?i)true|false")) {
        fields.put(
            "metadata.annotations." + flag,
            new IneffectiveField(
                "the annotation " + flag,
                "has no effect, because its value is invalid",
                "write \"true\" or \"false\""));
      }
    }
    return Map.copyOf(fields);
  }

  /**
   * Returns a warning, by field path, if a ClusterIP or NodePort Service requests an address or a
   * pool in an annotation, which works only for type LoadBalancer. Headless Services get no
   * warning, because Helm charts often copy annotations to them.
   */
  public static Map<String, IneffectiveField> ignored(JsonObject service) {
    JsonObject annotations = Json.child(service, "metadata", "annotations");
    JsonObject spec = Json.child(service, "spec");
    if (!Set.of("", "ClusterIP", "NodePort").contains(Json.text(spec, "type"))
        || Json.text(spec, "clusterIP").equals("None")
        || annotations.has(ServiceAnnotation.ANNOUNCE_FOREIGN.key())) {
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
