package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.ResourceKind;
import io.herald.configuration.ResourceSource;
import io.herald.kubernetes.client.Selection;
import io.herald.model.config.AddressPool;
import io.herald.model.config.PoolPermission;
import io.herald.model.config.PoolPermissions;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.NetworkStateJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the JSON of Kubernetes objects into the values that Herald caches. It accepts whatever
 * the API server accepts and never skips an object, because a skipped Service would seem deleted
 * and lose its address.
 */
public final class ObjectReader {

  private static final String SERVICE_NAME = "kubernetes.io/service-name";
  private static final String MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
  private static final String SLICE_CONTROLLER = "endpointslice-controller.k8s.io";

  /**
   * The taints with which an operator or a cloud provider marks a node as shut down or out of
   * service.
   */
  private static final Set<String> LEAVING_TAINTS =
      Set.of("node.kubernetes.io/out-of-service", "node.cloudprovider.kubernetes.io/shutdown");

  private static final int MAX_NODE_LABELS = 1000;
  private static final int MAX_NODE_LABEL_CHARACTERS = 1 << 16;

  static final Selection LABELS = Selection.of("metadata labels");

  static final Selection NODE =
      LABELS.and(
          "metadata annotations " + Node.DRAINED_ANNOTATION,
          "spec taints key",
          "spec unschedulable",
          "status conditions type",
          "status conditions status",
          "status addresses");

  static final Selection SLICE =
      Selection.of(
              "metadata labels " + SERVICE_NAME,
              "metadata labels " + MANAGED_BY,
              "ports name",
              "ports port",
              "endpoints addresses",
              "endpoints hints",
              "endpoints nodeName",
              "endpoints conditions ready",
              "endpoints conditions serving",
              "endpoints conditions terminating")
          .withLimit(Exposure.MAX_PORTS, "ports")
          .withLimit(1, "endpoints addresses");

  private static final String[] PERMISSIONS =
      Stream.of(PoolPermission.values())
          .map(permission -> "metadata annotations " + permission.annotation())
          .toArray(String[]::new);

  static final Selection CONFIG_MAP =
      Selection.of("data " + ConfigMapSource.KEY, "binaryData " + ConfigMapSource.KEY)
          .and(PERMISSIONS);

  static final Selection RESOURCE =
      LABELS
          .and(
              "spec",
              "status network",
              "metadata annotations " + AddressPool.GATEWAY,
              "metadata annotations " + AddressPool.RESERVATIONS)
          .and(PERMISSIONS);

  private ObjectReader() {}

  static <V> Stored<ServiceKey, V> namespaced(JsonObject object, V value) {
    return stored(object, key(object), value);
  }

  static <V> Stored<String, V> named(JsonObject object, V value) {
    return stored(object, Json.text(metadata(object), "name"), value);
  }

  private static <K, V> Stored<K, V> stored(JsonObject object, K key, V value) {
    JsonObject metadata = metadata(object);
    return new Stored<>(
        key, Json.text(metadata, "resourceVersion"), Json.text(metadata, "uid"), value);
  }

  static JsonObject metadata(JsonObject object) {
    return Json.child(object, "metadata");
  }

  static ServiceKey key(JsonObject object) {
    JsonObject metadata = metadata(object);
    return new ServiceKey(Json.text(metadata, "namespace"), Json.text(metadata, "name"));
  }

  /**
   * Parses IP addresses, and skips other strings such as "None", the cluster IP of a headless
   * Service.
   */
  static List<IpAddress> addresses(List<String> texts) {
    return texts.stream().flatMap(text -> IpAddress.tryParse(text).stream()).toList();
  }

  static Node node(JsonObject object) {
    JsonObject status = Json.child(object, "status");

    boolean leaving =
        Json.objects(object, "spec", "taints").stream()
            .anyMatch(taint -> LEAVING_TAINTS.contains(Json.text(taint, "key")));
    return new Node(
            Json.text(metadata(object), "name"),
            nodeLabels(labels(object)),
            hasCondition(status, "NetworkUnavailable", "True"),
            leaving,
            internalAddresses(status))
        .withUnschedulable(Json.text(object, "spec", "unschedulable").equals("true"))
        .withDrained(Json.child(metadata(object), "annotations").has(Node.DRAINED_ANNOTATION))
        // Record only Ready=Unknown, which means that the kubelet has stopped reporting.
        // Ready=False is ignored, because a restarting kubelet posts it briefly.
        .withReadyUnknown(hasCondition(status, "Ready", "Unknown"));
  }

  private static boolean hasCondition(JsonObject status, String type, String value) {
    return Json.objects(status, "conditions").stream()
        .anyMatch(
            condition ->
                type.equals(Json.text(condition, "type"))
                    && value.equals(Json.text(condition, "status")));
  }

  /**
   * Returns a node's labels, limited in number and size. The limit is higher than for other
   * objects, because hardware discovery tools add hundreds of labels to nodes. The labels that
   * exclude or drain a node are always kept.
   */
  private static Map<String, String> nodeLabels(Map<String, String> all) {
    Map<String, String> kept = Labels.bounded(all, MAX_NODE_LABELS, MAX_NODE_LABEL_CHARACTERS);
    if (kept == all) {
      return kept;
    }
    Map<String, String> withOurs = new HashMap<>(kept);
    for (String ours : List.of(Node.EXCLUDE_LABEL, Node.RETIRING_LABEL)) {
      if (all.containsKey(ours)) {
        withOurs.put(ours, Node.excludes(all.get(ours)) ? "" : "false");
      }
    }
    return withOurs;
  }

  /**
   * Returns a Node's addresses of type {@code InternalIP}. External addresses are skipped, because
   * they may belong to a NAT router.
   */
  private static Set<IpAddress> internalAddresses(JsonObject status) {
    return Set.copyOf(
        addresses(
            Json.objects(status, "addresses").stream()
                .filter(address -> "InternalIP".equals(Json.text(address, "type")))
                .map(address -> Json.text(address, "address"))
                .toList()));
  }

  static Slice slice(JsonObject object) {
    List<JsonObject> listed = Json.objects(object, "endpoints");
    // Kubernetes' own controller writes a slice without ports for the pods that have no port with a
    // name in the Service's targetPort. kube-proxy sends no traffic to them, so they are left out.
    // Their endpoints always name a node, unlike the placeholders in the Service of a gateway.
    boolean withoutPorts =
        Json.objects(object, "ports").isEmpty()
            && SLICE_CONTROLLER.equals(labels(object).get(MANAGED_BY))
            && !nodes(listed.stream()).isEmpty();
    List<JsonObject> all = withoutPorts ? List.of() : listed;
    List<JsonObject> serving = all.stream().filter(ObjectReader::serves).toList();
    return new Slice(
        nonEmpty(labels(object).getOrDefault(SERVICE_NAME, ""))
            .map(service -> new ServiceKey(key(object).namespace(), service)),
        !serving.isEmpty(),
        nodes(serving.stream()),
        nodes(serving.stream().filter(ObjectReader::isReady)),
        nodes(all.stream().filter(endpoint -> !serves(endpoint))),
        nodes(all.stream().filter(endpoint -> !isTerminating(endpoint))),
        readyPods(object, serving.stream().filter(ObjectReader::isReady).toList()),
        addressesOf(all.stream().filter(endpoint -> !isReady(endpoint))),
        addressesOf(all.stream().filter(ObjectReader::isTerminating)),
        withoutPorts && listed.stream().anyMatch(ObjectReader::isReady));
  }

  private static List<IpAddress> addressesOf(Stream<JsonObject> endpoints) {
    return endpoints.flatMap(endpoint -> address(endpoint).stream()).toList();
  }

  /** Returns an endpoint's first address, which is the only one that kube-proxy uses. */
  private static Optional<IpAddress> address(JsonObject endpoint) {
    return Json.texts(endpoint, "addresses").stream().findFirst().flatMap(IpAddress::tryParse);
  }

  /**
   * Returns the addresses, nodes and ports of an EndpointSlice's ready endpoints. Returns empty if
   * there is no address or no port, or if IP families are mixed.
   */
  private static Optional<ReadyPods> readyPods(JsonObject slice, List<JsonObject> ready) {
    List<ReadyPods.Pod> pods = new ArrayList<>();
    for (JsonObject endpoint : ready) {
      long node = Hashes.name(Json.text(endpoint, "nodeName"));
      address(endpoint).ifPresent(address -> pods.add(new ReadyPods.Pod(address, node)));
    }
    Map<Long, Integer> ports = new HashMap<>();
    Json.objects(slice, "ports").stream()
        .limit(Exposure.MAX_PORTS)
        .forEach(
            port -> ports.put(Hashes.name(Json.text(port, "name")), Json.number(port, "port")));
    ports.values().removeIf(port -> port < 1 || port > 0xffff);
    boolean oneFamily = pods.stream().map(pod -> pod.address().family()).distinct().count() == 1;
    return oneFamily && !ports.isEmpty()
        ? Optional.of(
            new ReadyPods(pods, ports, ready.stream().anyMatch(endpoint -> endpoint.has("hints"))))
        : Optional.empty();
  }

  private static NodeNames nodes(Stream<JsonObject> endpoints) {
    return NodeNames.of(
        endpoints.map(endpoint -> Json.text(endpoint, "nodeName")).filter(name -> !name.isEmpty()));
  }

  /**
   * Returns whether an endpoint can receive traffic. A terminating pod that is still serving counts
   * too, so that no traffic is lost while a node is drained.
   */
  private static boolean serves(JsonObject endpoint) {
    // For a terminating endpoint, treat a missing "serving" condition as true. A hand-written
    // EndpointSlice may omit it.
    String serving = condition(endpoint, "serving");
    return isReady(endpoint)
        || "true".equals(serving)
        || (serving.isEmpty() && isTerminating(endpoint));
  }

  private static boolean isTerminating(JsonObject endpoint) {
    return "true".equals(condition(endpoint, "terminating"));
  }

  private static boolean isReady(JsonObject endpoint) {
    return !"false".equals(condition(endpoint, "ready"));
  }

  private static String condition(JsonObject endpoint, String name) {
    return Json.text(endpoint, "conditions", name);
  }

  static Map<String, String> labels(JsonObject object) {
    return Json.map(metadata(object), "labels");
  }

  static Map<String, String> namespace(JsonObject object) {
    return Labels.bounded(labels(object));
  }

  /** Extracts the text of a configuration in the format of MetalLB v0.9 from a ConfigMap. */
  public static ConfigMapSource configMap(JsonObject object) {
    return ConfigMapSource.of(
            ref("v1", "ConfigMap", object),
            configuration(object, "data"),
            configuration(object, "binaryData"))
        .withPermissions(permissions(object));
  }

  private static PoolPermissions permissions(JsonObject object) {
    return PoolPermissions.of(name -> Json.text(metadata(object), "annotations", name));
  }

  private static Optional<String> configuration(JsonObject configMap, String field) {
    JsonObject data = Json.child(configMap, field);
    return data.has(ConfigMapSource.KEY)
        ? Optional.of(Json.text(data, ConfigMapSource.KEY))
        : Optional.empty();
  }

  /**
   * Extracts the parts of a custom resource, such as an IPAddressPool, from which the configuration
   * is parsed.
   *
   * @param asWritten whether the object comes from a user's file instead of the API server, in
   *     which case unknown fields are errors
   */
  static ResourceSource resource(ResourceKind kind, JsonObject object, boolean asWritten) {
    String written = Json.text(object, "apiVersion");
    // Use the object's own apiVersion only if it comes from a file, because the server may omit
    // that field from the items of a list.
    String known = asWritten && !written.isEmpty() ? written : "metallb.io/" + kind.version();
    return new ResourceSource(
            ref(known, kind.kind(), object), labels(object), Json.child(object, "spec"), asWritten)
        .withGateway(Json.text(metadata(object), "annotations", AddressPool.GATEWAY))
        .withReservations(Json.text(metadata(object), "annotations", AddressPool.RESERVATIONS))
        .withPermissions(permissions(object))
        .withNetwork(NetworkStateJson.read(Json.child(object, "status", "network")));
  }

  private static ObjectRef ref(String apiVersion, String kind, JsonObject object) {
    JsonObject metadata = metadata(object);
    return new ObjectRef(
        apiVersion,
        kind,
        Json.text(metadata, "namespace"),
        Json.text(metadata, "name"),
        Json.text(metadata, "uid"));
  }

  static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(value -> !value.isEmpty());
  }
}
