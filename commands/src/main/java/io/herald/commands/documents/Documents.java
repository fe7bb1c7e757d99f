package io.herald.commands.documents;

import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.CustomResourceReader;
import io.herald.configuration.ResourceSource;
import io.herald.kubernetes.watch.ObjectReader;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of Kubernetes objects from a cluster, or from files that are to be applied to one. It has
 * at most one document for each API group, kind, namespace and name.
 */
public final class Documents {

  private static final Set<String> OBJECT_KEYS = Set.of("apiVersion", "kind", "metadata", "spec");
  private static final String GROUP = "metallb.io/";

  private final Map<Key, Document> byKey;

  private Documents(Map<Key, Document> byKey) {
    this.byKey = byKey;
  }

  /**
   * Collects the documents into a set. If several describe the same object, the last one counts, as
   * with kubectl.
   */
  public static Documents of(Collection<Document> documents) {
    Map<Key, Document> byKey = new LinkedHashMap<>();
    documents.forEach(document -> byKey.put(Key.of(document.ref()), document));
    return new Documents(byKey);
  }

  /**
   * Returns whether the documents look like the bare YAML text from inside MetalLB's v0.9
   * ConfigMap, because none of them has a key of a Kubernetes object, such as {@code kind}.
   */
  public static boolean isBareConfiguration(List<Document> documents) {
    return !documents.isEmpty()
        && documents.stream()
            .map(document -> document.content().keySet())
            .allMatch(keys -> Collections.disjoint(keys, OBJECT_KEYS));
  }

  static boolean isConfiguration(String apiVersion, String kind) {
    return isResource(apiVersion, kind) || (apiVersion.equals("v1") && kind.equals("ConfigMap"));
  }

  static boolean isResource(String apiVersion, String kind) {
    return apiVersion.startsWith(GROUP) && !CustomResourceReader.isStatusOnly(kind);
  }

  public List<Document> all() {
    return List.copyOf(byKey.values());
  }

  /**
   * Returns the document with the object's API group, kind, namespace and name. The API version may
   * differ.
   */
  public Optional<Document> find(ObjectRef object) {
    return Optional.ofNullable(byKey.get(Key.of(object)));
  }

  /**
   * Returns a copy in which every document counts as already stored by an API server, so that
   * checks for files, such as the one for unknown fields, are skipped.
   */
  public Documents asStored() {
    return of(byKey.values().stream().map(Document::asStored).toList());
  }

  /**
   * Returns these documents plus {@code others}, which replace any documents of the same objects.
   */
  public Documents with(Documents others) {
    Map<Key, Document> all = new LinkedHashMap<>(byKey);
    all.putAll(others.byKey);
    return new Documents(all);
  }

  /**
   * Returns only the documents that can configure Herald: custom resources of group {@code
   * metallb.io}, and ConfigMaps.
   */
  public Documents configuration() {
    return where(true);
  }

  /** Returns the kinds of the objects that do not configure Herald. */
  public Set<String> otherKinds() {
    return withoutConfiguration().all().stream()
        .map(Document::kind)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Documents without(String kind) {
    return of(byKey.values().stream().filter(d -> !d.kind().equals(kind)).toList());
  }

  public Documents withoutConfiguration() {
    return where(false);
  }

  private Documents where(boolean configuration) {
    return of(
        byKey.values().stream()
            .filter(d -> isConfiguration(d.apiVersion(), d.kind()) == configuration)
            .toList());
  }

  /**
   * Returns the namespaces that contain custom resources of group {@code metallb.io}, or a MetalLB
   * v0.9 ConfigMap with the given name.
   */
  public Set<String> configurationNamespaces(String configMap) {
    return namespaces(
        d ->
            !d.kind().equals("ConfigMap")
                || (d.name().equals(configMap) && configMap(d).hasValue()));
  }

  /**
   * Infers Herald's namespace: the only one that has configuration objects, or else the only one
   * that has IPAddressPools, or else the only one that has the ConfigMap. Returns empty if there is
   * no such namespace.
   *
   * @param configMap the name of MetalLB's v0.9 ConfigMap
   */
  public Optional<String> namespace(String configMap) {
    Set<String> pools = namespaces(d -> d.kind().equals("IPAddressPool"));
    Set<String> configMaps =
        namespaces(d -> d.kind().equals("ConfigMap") && d.name().equals(configMap));
    return Stream.of(configurationNamespaces(configMap), pools, configMaps)
        .filter(candidates -> candidates.size() == 1)
        .map(candidates -> candidates.iterator().next())
        .findFirst();
  }

  private Set<String> namespaces(Predicate<Document> which) {
    return byKey.values().stream()
        .filter(d -> isConfiguration(d.apiVersion(), d.kind()))
        .filter(which)
        .map(Document::namespace)
        .filter(namespace -> !namespace.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Fills in missing namespaces: {@code namespace} for custom resources and ConfigMaps, and {@code
   * default} for Services and EndpointSlices.
   */
  public Documents placedIn(String namespace) {
    List<Document> placed = new ArrayList<>();
    for (Document document : byKey.values()) {
      if (!document.namespace().isEmpty()) {
        placed.add(document);
      } else if (isConfiguration(document.apiVersion(), document.kind())) {
        placed.add(document.inNamespace(namespace));
      } else if (Set.of("Service", "EndpointSlice").contains(document.kind())) {
        placed.add(document.inNamespace("default"));
      } else {
        placed.add(document);
      }
    }
    return of(placed);
  }

  /**
   * Returns the documents without those that Herald would not read: custom resources and ConfigMaps
   * outside {@code namespace}, and ConfigMaps with another name than {@code configMap}.
   */
  public Documents seenBy(String namespace, String configMap) {
    return of(
        byKey.values().stream()
            .filter(
                d -> !isConfiguration(d.apiVersion(), d.kind()) || d.namespace().equals(namespace))
            .filter(d -> !d.kind().equals("ConfigMap") || d.name().equals(configMap))
            .toList());
  }

  /**
   * Extracts the text of MetalLB's v0.9 configuration from a ConfigMap. The result has no text if
   * the key {@code config} is missing.
   */
  public static ConfigMapSource configMap(Document configMap) {
    return ObjectReader.configMap(configMap.content());
  }

  /**
   * Returns the custom resources of a kind in the form that {@link CustomResourceReader} parses,
   * without their labels, annotations and status.
   */
  public List<ResourceSource> resources(String kind) {
    return byKey.values().stream()
        .filter(d -> d.kind().equals(kind) && CustomResourceReader.reads(d.ref()))
        .map(
            d ->
                new ResourceSource(
                    d.ref(), Map.of(), Json.child(d.content(), "spec"), d.asWritten()))
        .toList();
  }

  /**
   * Returns the documents that show that the user expects Herald to have pools: its custom
   * resources, and Services of type LoadBalancer.
   */
  public List<Document> needingPools() {
    return byKey.values().stream()
        .filter(
            d ->
                CustomResourceReader.reads(d.ref())
                    || (d.kind().equals("Service")
                        && Json.text(d.content(), "spec", "type").equals("LoadBalancer")))
        .toList();
  }

  private record Key(String group, String kind, String namespace, String name) {
    static Key of(ObjectRef object) {
      String apiVersion = object.apiVersion();
      int slash = apiVersion.indexOf('/');
      return new Key(
          slash < 0 ? "" : apiVersion.substring(0, slash),
          object.kind(),
          object.namespace(),
          object.name());
    }
  }
}
