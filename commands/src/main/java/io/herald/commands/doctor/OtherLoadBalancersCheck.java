package io.herald.commands.doctor;

import io.herald.kubernetes.access.Tree;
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
  public static List<Problem> in(List<Tree> workloads) {
    Map<String, Problem> found = new LinkedHashMap<>();
    for (Tree workload : workloads) {
      program(workload)
          .ifPresent(program -> found.putIfAbsent(program, warning(program, workload)));
    }
    return List.copyOf(found.values());
  }

  private static Problem warning(String program, Tree workload) {
    return Problem.warning(
        ProblemCode.OTHER_LOAD_BALANCER,
        workload.at("metadata").text("namespace") + "/" + workload.at("metadata").text("name"),
        program + " runs as well: both would assign addresses to the same Services",
        program.startsWith("K3s")
            ? "start the K3s servers with --disable=servicelb"
            : "remove it, or let one of the two serve a spec.loadBalancerClass of its own");
  }

  private static Optional<String> program(Tree workload) {
    // Herald's own images may be in a registry's directory that is named after its predecessor.
    return containers(workload)
        .filter(container -> !container.text("image").matches("(.*/)?herald(-frr)?[:@].*"))
        .flatMap(
            container ->
                IMAGES.entrySet().stream()
                    .filter(entry -> container.text("image").contains(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .filter(name -> !name.equals("kube-vip") || servesServices(container)))
        .findFirst();
  }

  /** Returns the containers of a pod or of a workload's template. */
  private static Stream<Tree> containers(Tree workload) {
    return Stream.concat(
        workload.at("spec").objects("containers").stream(),
        workload.at("spec", "template", "spec").objects("containers").stream());
  }

  /**
   * Returns whether a kube-vip container is configured to serve Services. Many clusters run
   * kube-vip only for the control plane's address, which does not conflict with Herald.
   */
  private static boolean servesServices(Tree container) {
    return container.texts("args").contains("--services")
        || container.objects("env").stream()
            .anyMatch(
                variable ->
                    variable.text("name").equals("svc_enable")
                        && variable.text("value").equals("true"));
  }
}
