package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;

/** One of Herald's two DaemonSets. */
enum Workload {
  SPEAKERS("speaker", SpeakerPod.LABELS, "speaker"),
  FRR("herald-frr", "app.kubernetes.io/name=herald-frr", "FRR pod");

  final String objectName;

  /** The label selector for its pods and its ControllerRevisions. */
  final String selector;

  /** What messages call one of its pods. */
  final String pod;

  Workload(String objectName, String selector, String pod) {
    this.objectName = objectName;
    this.selector = selector;
    this.pod = pod;
  }

  String path(String namespace) {
    return "/apis/apps/v1/namespaces/" + namespace + "/daemonsets/" + objectName;
  }

  boolean is(JsonObject object) {
    return Json.text(object, "kind").equals("DaemonSet")
        && Json.text(object, "metadata", "name").equals(objectName);
  }
}
