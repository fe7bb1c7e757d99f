package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether another load balancer, such as MetalLB or kube-vip, runs in the cluster. It
 * recognises them by the names of their container images.
 */
public final class OtherLoadBalancersCheck {

  /** Maps a substring of a container image's name to the name of the load balancer. */
  private static final Map<String, String> IMAGES =
      Map.of(
          "metallb", "MetalLB",
          "kube-vip", "kube-vip",
          "klipper-lb", "K3s' ServiceLB",
          "openelb", "OpenELB",
          "purelb", "PureLB",
          "loxilb", "LoxiLB");

  private OtherLoadBalancersCheck() {}

  /**
   * Returns one warning for each other load balancer that runs in these DaemonSets, Deployments and
   * pods.
   */
  public static List<Problem> in(List<JsonObject> workloads) {
    Map<String, Problem> found = new LinkedHashMap<>();
    for (JsonObject workload : workloads) {
      program(workload)
          .ifPresent(program -> found.putIfAbsent(program, warning(program, workload)));
    }
    return List.copyOf(found.values());
  }

  private static Problem warning(String program, JsonObject workload) {
    return Problem.warning(
        ProblemCode.OTHER_LOAD_BALANCER,
        Json.text(workload, "metadata", "namespace")
            + "/"
            + Json.text(workload, "metadata", "name"),
        program + " runs as well: both would assign addresses to the same Services",
        program.startsWith("K3s")
            ? "start the K3s servers with --disable=servicelb"
            : "remove it, or let one of the two serve a spec.loadBalancerClass of its own");
  }

  private static Optional<String> program(JsonObject workload) {
    // Herald's own images may be in a registry's directory that is named after its predecessor.
    return containers(workload)
        .filter(container -> !Json.text(container, "image").matches("(.*/)?herald(-frr)?[:@].*"))
        .flatMap(
            container ->
                IMAGES.entrySet().stream()
                    .filter(entry -> Json.text(container, "image").contains(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .filter(name -> !name.equals("kube-vip") || servesServices(container)))
        .findFirst();
  }

  /** Returns the containers of a pod or of a workload's template. */
  private static Stream<JsonObject> containers(JsonObject workload) {
    return Stream.concat(
        Json.objects(workload, "spec", "containers").stream(),
        Json.objects(workload, "spec", "template", "spec", "containers").stream());
  }

  /**
   * Returns whether a kube-vip container is configured to serve Services. Many clusters run
   * kube-vip only for the control plane's address, which does not conflict with Herald.
   */
  private static boolean servesServices(JsonObject container) {
    return Json.texts(container, "args").contains("--services")
        || Json.objects(container, "env").stream()
            .anyMatch(
                variable ->
                    Json.text(variable, "name").equals("svc_enable")
                        && Json.text(variable, "value").equals("true"));
  }
}
