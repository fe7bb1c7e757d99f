package io.herald.commands.documents;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.configuration.Spelling;
import io.herald.kubernetes.watch.ServiceAnnotations;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds mistakes in a Service: values that the API server would reject, and annotations that have
 * no effect, for example because they are misspelled.
 */
final class ServiceProblems {

  /**
   * The allowed values of each field in a Service's {@code spec} that has a fixed set of values.
   */
  private static final Map<String, List<String>> ENUMS =
      Map.of(
          "type", List.of("ClusterIP", "ExternalName", "LoadBalancer", "NodePort"),
          "externalTrafficPolicy", List.of("Cluster", "Local"),
          "internalTrafficPolicy", List.of("Cluster", "Local"),
          "ipFamilies", List.of("IPv4", "IPv6"),
          "ipFamilyPolicy", List.of("PreferDualStack", "RequireDualStack", "SingleStack"),
          "sessionAffinity", List.of("ClientIP", "None"));

  private static final List<String> FOR_LOAD_BALANCERS =
      List.of("allocateLoadBalancerNodePorts", "loadBalancerClass", "loadBalancerSourceRanges");

  private final Document service;
  private final List<ConfigurationProblem> problems = new ArrayList<>();

  private ServiceProblems(Document service) {
    this.service = service;
  }

  static List<ConfigurationProblem> of(Document service) {
    ServiceProblems found = new ServiceProblems(service);
    found.checkEnums();
    found.checkAnnotations();
    found.problems.addAll(ForeignAnnotations.of(service));
    found.checkLabels();
    ServiceAnnotations.ignored(service.content())
        .forEach((path, field) -> found.warn(path, field.reason(), field.fix()));
    if (service.asWritten()) {
      found.checkSpec(Json.child(service.content(), "spec"));
    }
    return List.copyOf(found.problems);
  }

  private void checkEnums() {
    JsonObject spec = Json.child(service.content(), "spec");
    for (String field : new TreeSet<>(ENUMS.keySet())) {
      List<String> words = ENUMS.get(field);
      List<String> given =
          field.equals("ipFamilies") ? Json.texts(spec, field) : List.of(Json.text(spec, field));
      for (String word : given) {
        if (!word.isEmpty() && !words.contains(word)) {
          problems.add(
              new ConfigurationProblem(
                  service.ref(),
                  "spec." + field,
                  "\"" + word + "\" is not a valid " + field + "",
                  "write " + Spelling.similar(word, words).orElse(String.join(" or ", words))));
        }
      }
    }
  }

  /**
   * Reports what the API server would reject in the fields of a Service that matter to a load
   * balancer: ports, external IPs, source ranges, and fields that require the type LoadBalancer.
   */
  private void checkSpec(JsonObject spec) {
    ServicePorts.violations(spec).forEach(flaw -> error(flaw.field(), flaw.message(), flaw.fix()));
    if (Set.of("", "ClusterIP", "NodePort", "ExternalName").contains(Json.text(spec, "type"))) {
      for (String field : FOR_LOAD_BALANCERS) {
        if (spec.get(field) instanceof JsonPrimitive || !Json.texts(spec, field).isEmpty()) {
          error("spec." + field, "needs type LoadBalancer", "set spec.type, or remove the field");
        }
      }
    }
    checkItems(spec, "externalIPs", IpAddress::parse, "an IP address such as 192.168.1.10");
    checkItems(
        spec,
        "loadBalancerSourceRanges",
        text -> Cidr.parse(text.strip()),
        "a CIDR such as 10.0.0.0/8");
  }

  private void checkItems(JsonObject spec, String field, Consumer<String> parser, String form) {
    for (String text : Json.texts(spec, field)) {
      try {
        parser.accept(text);
      } catch (IllegalArgumentException e) {
        error("spec." + field, "\"" + text + "\" is invalid", "give " + form);
      }
    }
  }

  private void error(String field, String message, String fix) {
    problems.add(new ConfigurationProblem(service.ref(), field, message, fix));
  }

  private void checkAnnotations() {
    Map<String, String> annotations = Json.map(service.metadata(), "annotations");
    for (String name : new TreeSet<>(annotations.keySet())) {
      if (!ServiceAnnotations.ALL.contains(name)) {
        ServiceAnnotations.intendedName(name)
            .ifPresent(
                meant ->
                    warn(
                        "metadata.annotations." + name,
                        "has no effect",
                        "write " + meant + ", or remove it"));
      }
    }
  }

  private void checkLabels() {
    Json.map(service.metadata(), "labels").keySet().stream()
        .filter(ServiceAnnotations.ALL::contains)
        .sorted()
        .forEach(
            name ->
                warn(
                    "metadata.labels." + name,
                    "has no effect as a label",
                    "write it under metadata.annotations"));
  }

  private void warn(String field, String message, String fix) {
    problems.add(ConfigurationProblem.warning(service.ref(), field, message, fix));
  }
}
