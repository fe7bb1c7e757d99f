package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the API server's audit log for the speakers' service account, after the earlier classes of
 * each suite have run. {@code RbacIT} shows in the lab that most permissions are used.
 */
@OnCluster(nodes = 2)
@Tag("gate")
class RightsIT {
  private static final String SPEAKER = "system:serviceaccount:herald-system:speaker";

  private final TestCluster herald;

  @TempDir Path folder;

  RightsIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void speakers_haveNoRequestDenied() {
    herald.pool("192.168.1.210-192.168.1.219");
    herald.service("web", "none");
    herald.awaitAddress("web");

    // Speakers of an earlier installation lost their permissions before they terminated.
    var speakers =
        herald.api().list("/api/v1/namespaces/herald-system/pods").stream()
            .map(pod -> Json.text(pod, "metadata", "name"))
            .collect(Collectors.toSet());
    var requests =
        herald.speakersRequests().stream()
            .filter(
                request ->
                    speakers.contains(
                        request
                            .path("user")
                            .path("extra")
                            .path("authentication.kubernetes.io/pod-name")
                            .path(0)
                            .asText()))
            .toList();

    assertThat(requests).isNotEmpty();
    assertThat(
            requests.stream()
                .filter(request -> Json.text(request, "responseStatus", "code").equals("403"))
                .map(RightsIT::describe)
                .collect(Collectors.toSet()))
        .isEmpty();
  }

  /** In the lab, speakers are discovered from a list, and no node is ever removed. */
  @Test
  void permissionsUnusedInTheLab_areUsed() {
    Set<String> used =
        herald.speakersRequests().stream().map(RightsIT::describe).collect(Collectors.toSet());
    assertThat(used).contains("list pods");
  }

  /** The pod is bound to no real node, so that no kubelet writes its status. */
  @Test
  void policy_letsASpeakerRemoveItsMark_onlyWhileThePodIsOtherwiseReady() throws IOException {
    herald.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: gated}
        spec:
          nodeName: absent
          terminationGracePeriodSeconds: 0
          readinessGates: [{conditionType: example.com/gate}]
          containers: [{name: web, image: "nginx:1.28"}]
        """);
    try {
      assertThat(takeBack("HeraldNodeIsSilent", "True", "True").succeeded()).isTrue();
      for (var refused :
          List.of(
              takeBack("HeraldNodeIsSilent", "True", "False"),
              takeBack("HeraldNodeIsSilent", "False", "True"),
              takeBack("SomebodyElse", "True", "True"))) {
        assertThat(refused.succeeded()).isFalse();
        assertThat(refused.toString()).contains("herald-dead-endpoints");
      }
    } finally {
      herald.kubectl("delete pod gated --ignore-not-found --force");
    }
  }

  /** Gives the pod these conditions, and then marks it ready as the speaker of another node. */
  private ProgramResult takeBack(String reason, String containers, String gate) throws IOException {
    var patch = "patch pod gated --subresource=status -p {\"status\":{\"conditions\":[%s]}}";
    var condition = "{\"type\":\"%s\",\"status\":\"%s\",\"reason\":\"%s\"}";
    herald.kubectl(
        patch.formatted(
            String.join(
                ",",
                condition.formatted("Ready", "False", reason),
                condition.formatted("ContainersReady", containers, "Test"),
                condition.formatted("example.com/gate", gate, "Test"))));
    var markReady = patch.formatted(condition.formatted("Ready", "True", ""));
    return herald
        .cluster()
        .kubectl((markReady + " --kubeconfig=" + speakerOfAnotherNode()).split(" "));
  }

  /** Returns a kubeconfig, because kubectl 1.34 has no flag that impersonates a user's node. */
  private Path speakerOfAnotherNode() throws IOException {
    var config = Json.read(herald.kubectl("config view --raw --flatten -o json"));
    var user = ((ObjectNode) config.at("/users/0/user")).put("as", SPEAKER);
    // kubectl reads the status first, which a speaker may not do. The policy applies to any group.
    user.putArray("as-groups").add("system:masters");
    user.putObject("as-user-extra").putArray("authentication.kubernetes.io/node-name").add("other");
    return Files.writeString(folder.resolve("speaker.json"), config.toString());
  }

  private static String describe(JsonNode request) {
    var subresource = Json.text(request, "objectRef", "subresource");
    return Json.text(request, "verb")
        + " "
        + Json.text(request, "objectRef", "resource")
        + (subresource.isEmpty() ? "" : "/" + subresource);
  }
}
