package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.kubernetes.AllocatorAccess;
import io.herald.kubernetes.AllocatorAccess.Permission;
import io.herald.kubernetes.client.KubernetesSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Asks the API server what the speakers' ServiceAccount may do. */
final class SpeakerPermissions {

  private SpeakerPermissions() {}

  /**
   * Returns the permissions that an allocator with the default settings needs, and that a
   * ServiceAccount lacks.
   */
  static List<String> deniedTo(ClusterAccess cluster, String namespace, String account)
      throws AccessException {
    String user = "system:serviceaccount:" + namespace + ":" + account;
    var groups =
        List.of(
            "system:authenticated",
            "system:serviceaccounts",
            "system:serviceaccounts:" + namespace);
    List<String> denied = new ArrayList<>();
    for (Permission needed :
        AllocatorAccess.permissions(KubernetesSettings.of(namespace, account))) {
      JsonObject answer =
          cluster.create(
              "/apis/authorization.k8s.io/v1/subjectaccessreviews",
              Map.of(
                  "apiVersion",
                  "authorization.k8s.io/v1",
                  "kind",
                  "SubjectAccessReview",
                  "spec",
                  Map.of(
                      "user", user, "groups", groups, "resourceAttributes", needed.attributes())));
      if (AllocatorAccess.isDenied(answer)) {
        denied.add(needed.title());
      }
    }
    return denied;
  }
}
