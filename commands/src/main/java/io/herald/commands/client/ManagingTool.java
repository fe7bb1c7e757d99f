package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * The tool that manages the speakers' DaemonSet.
 *
 * @param name the name of the release, HelmRelease, Kustomization or Application
 * @param namespace the namespace of that object, or empty if it is unknown
 * @param confirmed false if only the DaemonSet's metadata names that object, because the user may
 *     not read it, because the tool does not run in this cluster, or because the Application of
 *     that name has another destination
 */
public record ManagingTool(Kind kind, String name, String namespace, boolean confirmed) {

  /** The ways in which Herald is installed. */
  public enum Kind {
    HELM("the Helm release", ""),
    FLUX_HELM_RELEASE("Flux's HelmRelease", "helm.toolkit.fluxcd.io/helmreleases"),
    FLUX_KUSTOMIZATION("Flux's Kustomization", "kustomize.toolkit.fluxcd.io/kustomizations"),
    ARGO_CD("Argo CD's Application", "argoproj.io/applications"),
    INSTALLER("the installer", ""),
    MANIFESTS("plain manifests", "");

    private final String title;
    private final String group;
    private final String resource;

    Kind(String title, String groupAndResource) {
      this.title = title;
      group = groupAndResource.replaceFirst("/.*", "");
      resource = groupAndResource.replaceFirst(".*/", "");
    }
  }

  private static final String ARGO_ID = "argocd.argoproj.io/tracking-id";
  private static final String ARGO_LABEL = "argocd.argoproj.io/instance";

  /**
   * Finds the tool. Labels and annotations stay when a user leaves a tool, so they do not count if
   * the object that they name is known to be gone.
   */
  public static ManagingTool of(ClusterAccess cluster, JsonObject daemonSet)
      throws AccessException {
    return find(cluster, daemonSet, helm(cluster, Json.child(daemonSet, "metadata"), true));
  }

  /**
   * Finds the tool for the wording of advice. Helm's records are Secrets in any namespace, so they
   * are read only if both Helm and the installer have marked the DaemonSet.
   */
  public static ManagingTool forAdvice(ClusterAccess cluster, JsonObject daemonSet)
      throws AccessException {
    boolean marked = InstallRecord.isMarked(daemonSet);
    return find(cluster, daemonSet, helm(cluster, Json.child(daemonSet, "metadata"), marked));
  }

  private static ManagingTool find(
      ClusterAccess cluster, JsonObject daemonSet, Optional<ManagingTool> helm)
      throws AccessException {
    JsonObject labels = Json.child(daemonSet, "metadata", "labels");
    List<ManagingTool> tools = new ArrayList<>();
    // Flux stores Helm's records in this cluster, even if it runs in another.
    Optional<ManagingTool> release =
        flux(cluster, Kind.FLUX_HELM_RELEASE, labels)
            .filter(tool -> tool.confirmed || helm.isPresent());
    release.ifPresent(tools::add);
    flux(cluster, Kind.FLUX_KUSTOMIZATION, labels).ifPresent(tools::add);
    String id = Json.text(daemonSet, "metadata", "annotations", ARGO_ID).replaceFirst(":.*", "");
    argo(cluster, id.isEmpty() ? Json.text(labels, ARGO_LABEL) : id).ifPresent(tools::add);
    // Other tools also set this label, so it counts only if an Application for this cluster is
    // found.
    argo(cluster, Json.text(labels, "app.kubernetes.io/instance"))
        .filter(ManagingTool::confirmed)
        .ifPresent(tools::add);
    helm.filter(unused -> release.isEmpty()).ifPresent(tools::add);
    Kind otherwise = InstallRecord.isMarked(daemonSet) ? Kind.INSTALLER : Kind.MANIFESTS;
    return tools.stream()
        .filter(ManagingTool::confirmed)
        .findFirst()
        .or(() -> tools.stream().findFirst())
        .orElse(new ManagingTool(otherwise, "", "", true));
  }

  private static Optional<ManagingTool> flux(ClusterAccess cluster, Kind kind, JsonObject labels)
      throws AccessException {
    return unlessGone(
        cluster,
        kind,
        Json.text(labels, kind.group + "/name"),
        Json.text(labels, kind.group + "/namespace"));
  }

  /** Looks for an Application, which is named NAMESPACE_NAME outside Argo CD's own namespace. */
  private static Optional<ManagingTool> argo(ClusterAccess cluster, String name)
      throws AccessException {
    return unlessGone(
        cluster, Kind.ARGO_CD, name.replaceFirst(".*_", ""), name.replaceFirst("_?[^_]*$", ""));
  }

  private static Optional<ManagingTool> unlessGone(
      ClusterAccess cluster, Kind kind, String name, String namespace) throws AccessException {
    if (name.isEmpty()) {
      return Optional.empty();
    }
    try {
      String api =
          Json.text(cluster.get("/apis/" + kind.group), "preferredVersion", "groupVersion");
      Map<String, String> byName = Map.of("fieldSelector", "metadata.name=" + name);
      return cluster.list("/apis/" + api + "/" + kind.resource, byName).stream()
          .map(
              object ->
                  new ManagingTool(
                      kind,
                      name,
                      Json.text(object, "metadata", "namespace"),
                      isFor(cluster, object)))
          .filter(found -> namespace.isEmpty() || found.namespace.equals(namespace))
          .max(Comparator.comparing(ManagingTool::confirmed));
    } catch (AccessException e) {
      if (e.isDenied() || e.isNotFound()) {
        return Optional.of(new ManagingTool(kind, name, namespace, false));
      }
      throw e;
    }
  }

  /** Returns false for an Application whose destination seems to be another cluster. */
  private static boolean isFor(ClusterAccess cluster, JsonObject object) {
    JsonObject destination = Json.child(object, "spec", "destination");
    String server = Json.text(destination, "server");
    return server.isEmpty()
        ? List.of("", "in-cluster").contains(Json.text(destination, "name"))
        : server.startsWith("https://kubernetes.default") || server.equals(cluster.server());
  }

  /**
   * Looks for Helm's records. They are assumed to exist if {@code verify} is false, or if the user
   * may not list them.
   */
  private static Optional<ManagingTool> helm(
      ClusterAccess cluster, JsonObject metadata, boolean verify) throws AccessException {
    String name = Json.text(metadata, "annotations", "meta.helm.sh/release-name");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    String own = Json.text(metadata, "namespace");
    String annotated = Json.text(metadata, "annotations", "meta.helm.sh/release-namespace");
    Optional<ManagingTool> assumed =
        Optional.of(
            new ManagingTool(Kind.HELM, name, annotated.isEmpty() ? own : annotated, false));
    if (!verify) {
      return assumed;
    }
    try {
      for (String resource : List.of("secrets", "configmaps")) {
        Map<String, String> records = Map.of("labelSelector", "owner=helm,name=" + name);
        for (JsonObject record : cluster.list("/api/v1/" + resource, records)) {
          String namespace = Json.text(record, "metadata", "namespace");
          if (namespace.equals(own) || hasSpeakers(record, resource.equals("secrets"))) {
            return Optional.of(new ManagingTool(Kind.HELM, name, namespace, true));
          }
        }
      }
      return Optional.empty();
    } catch (AccessException e) {
      if (e.isDenied()) {
        return assumed;
      }
      throw e;
    }
  }

  /**
   * Returns whether a Helm record includes the speakers' DaemonSet. The chart's name does not tell,
   * because Herald's chart can be part of another.
   */
  private static boolean hasSpeakers(JsonObject record, boolean secret) {
    try {
      byte[] data = Base64.getDecoder().decode(Json.text(record, "data", "release"));
      try (InputStream release =
          new GZIPInputStream(
              new ByteArrayInputStream(secret ? Base64.getDecoder().decode(data) : data))) {
        return new String(release.readAllBytes(), StandardCharsets.UTF_8)
            .contains("name: HERALD_NODE_NAME");
      }
    } catch (IOException | IllegalArgumentException e) {
      // Helm cannot read such a record either.
      return false;
    }
  }

  /** Returns whether Helm keeps records of the installation, for the user or for Flux. */
  public boolean usesHelm() {
    return kind == Kind.HELM || kind == Kind.FLUX_HELM_RELEASE;
  }

  /** Returns whether the tool applies a Git repository, and overwrites other changes. */
  public boolean usesGit() {
    return !kind.group.isEmpty();
  }

  /** Returns a clause such as "the Helm release lb manages Herald". */
  public String manages() {
    String prefix = usesGit() && !namespace.isEmpty() ? namespace + "/" : "";
    return kind.title + " " + prefix + name + " manages Herald";
  }

  /**
   * Returns the sentences with which a command refuses to work. If the tool is not confirmed, they
   * also say how to remove its metadata.
   */
  public String refusal(JsonObject daemonSet, String withHelm, String withGit) {
    String text =
        "Nothing was changed, because %s. %s".formatted(manages(), usesGit() ? withGit : withHelm);
    if (confirmed) {
      return text;
    }
    JsonObject metadata = Json.child(daemonSet, "metadata");
    String key =
        switch (kind) {
          case HELM -> "meta.helm.sh/release-name";
          case ARGO_CD -> Json.has(metadata, "annotations", ARGO_ID) ? ARGO_ID : ARGO_LABEL;
          default -> kind.group + "/name";
        };
    return "%s If it no longer manages Herald, run \"kubectl -n %s %s daemonset %s %s-\"."
        .formatted(
            text,
            Json.text(metadata, "namespace"),
            Json.has(metadata, "annotations", key) ? "annotate" : "label",
            Json.text(metadata, "name"),
            key);
  }
}
