package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks whether kube-proxy reaches the API server through an address that Herald announces. That
 * address works only while kube-proxy and Herald run, so such a cluster cannot start after a power
 * cut.
 */
public final class ApiServerAddressCheck {

  /** The API path of the ConfigMap in which kubeadm keeps kube-proxy's kubeconfig. */
  public static final String KUBE_PROXY_CONFIG =
      "/api/v1/namespaces/kube-system/configmaps/kube-proxy";

  private static final Pattern SERVER =
      Pattern.compile("server\"?: *[\"']?https?://(?:\\[([^]]+)]|([^:/\\s\"']+))");

  private ApiServerAddressCheck() {}

  /**
   * Returns a warning if the API server's URL in kube-proxy's ConfigMap has an address from
   * Herald's plan.
   */
  public static Optional<Problem> finding(JsonObject configMap, Plan plan) {
    JsonObject data = Json.child(configMap, "data");
    return data.keySet().stream()
        .flatMap(key -> SERVER.matcher(Json.text(data, key)).results())
        .flatMap(match -> IpAddress.tryParse(match.group(match.group(1) == null ? 2 : 1)).stream())
        .filter(address -> plan.assignment(address).isPresent())
        .findFirst()
        .map(
            address ->
                Problem.warning(
                    ProblemCode.API_SERVER_BEHIND_HERALD,
                    "kube-proxy",
                    "it reaches the API server at "
                        + address
                        + ", which works only while kube-proxy and Herald run, so the cluster cannot start after a power cut",
                    "point kube-proxy and the kubelets at an address that does not depend on Kubernetes"));
  }
}
