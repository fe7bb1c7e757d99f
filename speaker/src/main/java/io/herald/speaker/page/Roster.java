package io.herald.speaker.page;

import io.herald.bootstrap.BootstrapSettings;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The speakers that should run, according to the API server. The status page starts from them, as
 * the commands do, because a speaker that never started or is long dead is no cluster member.
 *
 * @param hosts the IP address of each speaker's pod, which is empty until the pod has one
 * @param nodeReadiness the status of each Node's Ready condition; empty if the Nodes were not read
 */
record Roster(Map<SpeakerPod, String> hosts, Map<String, String> nodeReadiness) {

  static final Roster EMPTY = new Roster(Map.of(), Map.of());

  /** Lists the speakers' pods, and the Nodes if they are wanted. Blocks. */
  static Roster read(BootstrapSettings settings, boolean withNodes) throws IOException {
    if (settings.discovery().method() == BootstrapSettings.Discovery.Method.LIST) {
      return EMPTY;
    }
    SpeakerPods api =
        new SpeakerPods(
            ServiceAccountClient.ofPod(System.getenv()),
            settings.namespace(),
            settings.discovery().podLabelSelector());
    Map<SpeakerPod, String> hosts = new HashMap<>();
    api.forEachPod(pod -> hosts.put(SpeakerPod.of(pod), Json.text(pod, "status", "podIP")));
    Map<String, String> readiness = new HashMap<>();
    if (withNodes) {
      api.forEachNode(
          node -> readiness.put(Json.text(node, "metadata", "name"), Speakers.readiness(node)));
    }
    return new Roster(hosts, readiness);
  }
}
