package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.documents.Document;
import io.herald.commands.documents.DocumentReader;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;

/** Renders a version's manifests for one namespace, with kubectl's kustomize. */
final class ManifestRenderer {

  static final String DEFAULT_NAMESPACE = "herald-system";

  private final KubectlRunner kubectl;
  private final ManifestSource source;
  private final String namespace;
  private final Map<Path, List<JsonObject>> rendered = new HashMap<>();

  ManifestRenderer(KubectlRunner kubectl, ManifestSource source, String namespace) {
    this.kubectl = kubectl;
    this.source = source;
    this.namespace = namespace;
  }

  /** Returns the objects that must exist before the DaemonSet: the namespace, CRDs and roles. */
  List<JsonObject> prerequisites(InstallFeatures features, boolean openShift) throws IOException {
    List<JsonObject> objects = new ArrayList<>(overlay(features));
    objects.removeIf(
        object -> Json.text(object, "kind").equals("DaemonSet") || isAmongPolicies(object));
    if (openShift) {
      objects.addAll(render(source.directory().resolve("openshift"), namespace));
    }
    return objects;
  }

  /** Returns the speakers' DaemonSet without any edits, and without the installer's marker. */
  JsonObject daemonSet(InstallFeatures features) throws IOException {
    JsonObject daemonSet =
        overlay(features).stream().filter(Workload.SPEAKERS::is).findFirst().orElseThrow();
    if (features.needsRulesComponent()) {
      daemonSet = patched(daemonSet, "node-rules");
    }
    return features.ebpf() ? patched(daemonSet, "ebpf") : daemonSet;
  }

  /** Returns whether this version has the eBPF program. */
  boolean hasEbpfComponent() {
    return Files.exists(patchOf("ebpf"));
  }

  /**
   * Applies a component's patch directly, because Debian 12's kubectl is too old for components.
   */
  private JsonObject patched(JsonObject daemonSet, String component) throws IOException {
    String file = kubectl.file(List.of(daemonSet));
    String patch = Files.readString(patchOf(component));
    return Json.parse(
        kubectl.output("patch", "--local", "-f", file, "--type=json", "-p", patch, "-o", "json"));
  }

  /** Returns FRR's DaemonSet without any edits, if these features have one. */
  Optional<JsonObject> frr(InstallFeatures features) throws IOException {
    return overlay(features).stream().filter(Workload.FRR::is).findFirst();
  }

  /**
   * Returns the admission policies and the permission that they restrict, in groups that must be
   * applied one after another. A failure then never leaves the permission without its policy.
   */
  List<List<JsonObject>> policies() throws IOException {
    // The policies already name metallb-system, so relocating them would name it twice.
    String inPolicies = namespace.equals("metallb-system") ? DEFAULT_NAMESPACE : namespace;
    List<List<JsonObject>> groups = new ArrayList<>();
    for (String name : List.of("keep-pools", "dead-endpoints/policy", "dead-endpoints/right")) {
      groups.add(
          render(
              source.directory().resolve(name), name.endsWith("right") ? namespace : inPolicies));
    }
    return groups;
  }

  private Path patchOf(String component) {
    return source.overlays().resolve("components/" + component + "/speaker.yaml");
  }

  private List<JsonObject> overlay(InstallFeatures features) throws IOException {
    String name = features.withRules(InstallFeatures.Rules.OFF).overlay();
    return render(source.overlays().resolve(name), namespace);
  }

  private List<JsonObject> render(Path directory, String inNamespace) throws IOException {
    List<JsonObject> known = rendered.get(directory);
    if (known != null) {
      return known;
    }
    KubectlRunner.Result result = kubectl.run("kustomize", directory.toAbsolutePath().toString());
    if (result.status() != 0) {
      throw new InstallException(
          InstallException.UNAVAILABLE,
          "kubectl cannot read %s; --bgp and --spread need kubectl 1.21 or newer: %s"
              .formatted(directory, result.err().strip()));
    }
    String text = result.out().replace(DEFAULT_NAMESPACE, inNamespace);
    text = withImage(withImage(text, "herald", source.image()), "herald-frr", source.frrImage());
    List<JsonObject> objects = parse(text);
    rendered.put(directory, objects);
    return objects;
  }

  /** Replaces an image. If {@code image} ends with its name, the tag of the manifests stays. */
  private static String withImage(String text, String name, String image) {
    if (image.isEmpty()) {
      return text;
    }
    String tag = image.endsWith(name) ? "$1" : "";
    return text.replaceAll(
        "image: " + name + "(:.*)", Matcher.quoteReplacement("image: " + image) + tag);
  }

  static List<JsonObject> parse(String yaml) throws IOException {
    return DocumentReader.read("the manifests", yaml).stream().map(Document::content).toList();
  }

  private static boolean isAmongPolicies(JsonObject object) {
    return Json.text(object, "metadata", "name").matches("herald-(keep-pools|dead-endpoints).*");
  }
}
