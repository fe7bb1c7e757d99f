package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Tests with dry runs whether the cluster admits a DaemonSet and its pods. */
final class AdmissionCheck {

  private static final Pattern REFUSED =
      Pattern.compile("is forbidden|is invalid|denied the request");

  /** The errors that concern the user or the ServiceAccount, and say nothing about the pod. */
  private static final Pattern UNRELATED =
      Pattern.compile("cannot [a-z]+ resource|looking up service account");

  /** What a dry run that has failed says about the pods. */
  enum Outcome {
    ADMITTED,
    REFUSED,
    UNKNOWN
  }

  private final KubectlRunner kubectl;
  private final boolean upgrade;
  private Optional<String> failure = Optional.empty();

  AdmissionCheck(KubectlRunner kubectl, boolean upgrade) {
    this.kubectl = kubectl;
    this.upgrade = upgrade;
  }

  /**
   * Returns why the cluster refuses the DaemonSet or its pod. The pod is tested separately, because
   * many admission policies check only pods.
   *
   * @param namespace an existing namespace in which to try the pod
   * @param account an existing ServiceAccount of that namespace
   */
  Optional<String> refusal(JsonObject daemonSet, String namespace, String account)
      throws IOException {
    failure = Optional.empty();
    if (namespace.equals(Json.text(daemonSet, "metadata", "namespace"))) {
      Optional<String> refusal = dryRun("apply", daemonSet);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    JsonObject template = Json.child(daemonSet, "spec", "template");
    JsonObject spec = Json.child(template, "spec").deepCopy();
    spec.addProperty("serviceAccountName", account);
    Map<String, Object> metadata =
        Map.of(
            "generateName",
            Json.text(daemonSet, "metadata", "name") + "-",
            "namespace",
            namespace,
            "labels",
            Json.child(template, "metadata", "labels"));
    return dryRun(
        "create",
        Json.object(Map.of("apiVersion", "v1", "kind", "Pod", "metadata", metadata, "spec", spec)));
  }

  /** Returns what the last call of {@link #refusal} could not check, and why. */
  Optional<String> unchecked() {
    return failure.map(error -> "whether the cluster admits the speakers' pods: " + error);
  }

  private Optional<String> dryRun(String verb, JsonObject object) throws IOException {
    KubectlRunner.Result result =
        kubectl.run(verb, "--dry-run=server", "-f", kubectl.file(List.of(object)));
    if (result.status() == 0) {
      return Optional.empty();
    }
    String text = reason(result.err());
    Outcome outcome = outcome(text, upgrade);
    if (outcome == Outcome.UNKNOWN) {
      failure =
          Optional.of("kubectl " + verb + " has failed" + (text.isEmpty() ? "" : ": " + text));
    }
    return outcome == Outcome.REFUSED ? Optional.of(text) : Optional.empty();
  }

  private static String reason(String error) {
    return error
        .replaceAll("(?m)^Warning: .*", "")
        .replaceFirst("(?s).*error when (creating|patching) \"[^\"]*\": ", "")
        .replaceAll("\\s+", " ")
        .strip();
  }

  /** Decides what the error of a dry run says about admission. */
  static Outcome outcome(String error, boolean upgrade) {
    if (!REFUSED.matcher(error).find() || UNRELATED.matcher(error).find()) {
      return Outcome.UNKNOWN;
    }
    // An exceeded quota does not stop an upgrade, which deletes each pod before it creates the
    // replacement.
    return upgrade && error.contains("exceeded quota") ? Outcome.ADMITTED : Outcome.REFUSED;
  }
}
