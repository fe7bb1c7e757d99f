package io.herald.lab.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.custom.CustomTypes;
import io.herald.lab.apiserver.faults.Faults;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.BuiltinTypes;
import io.herald.lab.apiserver.kinds.ResourceRegistry;
import io.herald.lab.apiserver.kinds.ResourceType;
import io.herald.lab.apiserver.net.Certificates;
import io.herald.lab.apiserver.net.Credentials;
import io.herald.lab.apiserver.net.HttpFrontend;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.apiserver.resources.Resources;
import io.herald.lab.apiserver.rest.CallRecord;
import io.herald.lab.apiserver.rest.PodProxy;
import io.herald.lab.apiserver.rest.Router;
import io.herald.lab.apiserver.store.Change;
import io.herald.lab.apiserver.store.ObjectStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A running stand-in for the Kubernetes API server. Objects live in memory and are gone when it is
 * closed.
 *
 * <p>Code in the same JVM can use the objects without HTTP, in the form of the first version of the
 * kind that is served. Thread-safe.
 */
public final class ApiServer implements AutoCloseable {
  /** The number of past changes from which a watch can start. */
  private static final int HISTORY = 50_000;

  private static final List<String> NAMESPACES =
      List.of("default", "kube-node-lease", "kube-public", "kube-system");

  private final ApiServerOptions options;
  private final Resources resources;
  private final PodProxy podProxy;
  private final CallRecord calls;
  private final Faults faults;
  private final Certificates certificates;
  private final HttpFrontend frontend;
  private final List<Relay> relays;
  private final String url;

  private ApiServer(
      ApiServerOptions options,
      Resources resources,
      PodProxy podProxy,
      CallRecord calls,
      Faults faults,
      Certificates certificates,
      HttpFrontend frontend,
      List<Relay> relays,
      String url) {
    this.options = options;
    this.resources = resources;
    this.podProxy = podProxy;
    this.calls = calls;
    this.faults = faults;
    this.certificates = certificates;
    this.frontend = frontend;
    this.relays = relays;
    this.url = url;
  }

  /**
   * Starts a server and writes its credentials. The server is ready when this returns.
   *
   * @throws IOException if it cannot listen on its address or write the credentials
   */
  public static ApiServer start(ApiServerOptions options) throws IOException {
    ObjectStore store = new ObjectStore(HISTORY);
    ResourceRegistry registry = new ResourceRegistry();
    BuiltinTypes.register(registry, store, options.clusterIps());
    CustomTypes.register(registry, store);
    Resources resources = new Resources(store, registry);
    NAMESPACES.forEach(name -> resources.apply(namespace(name)));

    Gate gate = new Gate();
    Faults faults = new Faults(store, gate);
    CallRecord calls = new CallRecord();
    Certificates certificates = Certificates.create(names(options));
    PodProxy podProxy = new PodProxy(resources);
    Router router = new Router(resources, podProxy, calls, faults);
    HttpFrontend frontend = HttpFrontend.start(certificates.serverContext(), router, faults);
    List<Relay> relays = new ArrayList<>();
    try {
      InetSocketAddress outside = new InetSocketAddress(options.bindAddress(), options.port());
      relays.add(Relay.start(outside, frontend.address(), gate));
      Path socket = options.socket();
      if (socket != null) {
        relays.add(Relay.start(UnixDomainSocketAddress.of(socket), frontend.address(), gate));
      }
      String url = "https://" + host(names(options).get(0)) + ":" + relays.get(0).port();
      Credentials.write(options.folder(), url, certificates.authorityPem());
      return new ApiServer(
          options, resources, podProxy, calls, faults, certificates, frontend, relays, url);
    } catch (IOException e) {
      for (Relay relay : relays) {
        relay.close();
      }
      frontend.close();
      throw e;
    }
  }

  private static ObjectNode namespace(String name) {
    ObjectNode namespace = Json.object().put("apiVersion", "v1").put("kind", "Namespace");
    namespace.putObject("metadata").put("name", name);
    return namespace;
  }

  private static List<String> names(ApiServerOptions options) {
    List<String> names = new ArrayList<>(options.names());
    if (!options.bindAddress().equals("0.0.0.0") && !options.bindAddress().equals("::")) {
      names.add(options.bindAddress());
    }
    names.addAll(
        List.of(
            "127.0.0.1",
            "::1",
            "localhost",
            "kubernetes",
            "kubernetes.default",
            "kubernetes.default.svc",
            "kubernetes.default.svc.cluster.local"));
    return names;
  }

  private static String host(String name) {
    return name.contains(":") ? "[" + name + "]" : name;
  }

  /** The server's URL, such as {@code https://127.0.0.1:6443}. */
  public String url() {
    return url;
  }

  /** The certificate authority's certificate as PEM. */
  public String authorityPem() {
    return certificates.authorityPem();
  }

  public Path kubeconfig() {
    return options.folder().resolve("kubeconfig");
  }

  /** Lets {@code pods/proxy} reach the pods, from inside this network. */
  public void reachPodsThrough(PodProxy.Network network) {
    podProxy.connect(network);
  }

  /** Every request so far. */
  public CallRecord calls() {
    return calls;
  }

  public Faults faults() {
    return faults;
  }

  /**
   * The store itself, bypassing all validation. A test can write what no client may, such as a
   * field from a later version of Kubernetes.
   */
  public ObjectStore store() {
    return resources.store();
  }

  /**
   * Creates or replaces an object, its status included if it has one.
   *
   * @return the object as stored
   * @throws ApiException if its kind is not served, or it breaks a rule
   */
  public ObjectNode apply(JsonNode object) {
    return resources.apply((ObjectNode) object);
  }

  /**
   * Applies every document of a YAML text in order.
   *
   * @throws ApiException as {@link #apply(JsonNode)} does
   */
  public void applyYaml(String yaml) {
    Json.readAll(yaml).forEach(this::apply);
  }

  /**
   * Returns the object with that name. {@code apiVersion} is for example {@code v1}, and {@code
   * namespace} may be empty.
   */
  public Optional<ObjectNode> get(String apiVersion, String kind, String namespace, String name) {
    ResourceType type = type(apiVersion, kind);
    @Nullable ObjectNode stored = resources.store().get(type.collection(), namespace, name);
    return Optional.ofNullable(stored).map(type.strategy()::toWire).map(ObjectNode::deepCopy);
  }

  /**
   * Returns copies of all objects of a kind in one namespace, or in all namespaces if the namespace
   * is empty.
   */
  public List<ObjectNode> list(String apiVersion, String kind, String namespace) {
    ResourceType type = type(apiVersion, kind);
    return resources.store().list(type.collection(), namespace).objects().stream()
        .map(type.strategy()::toWire)
        .map(ObjectNode::deepCopy)
        .toList();
  }

  /** Deletes an object; false if there was none. */
  public boolean delete(String apiVersion, String kind, String namespace, String name) {
    ResourceType type = type(apiVersion, kind);
    if (get(apiVersion, kind, namespace, name).isEmpty()) {
      return false;
    }
    resources.delete(type, namespace, name, Json.object(), false);
    return true;
  }

  /**
   * Registers a listener for every later change of a kind. It is called in order and inside the
   * write, so it must be fast and must not block.
   */
  public void watch(String apiVersion, String kind, Consumer<Change> listener) {
    String collection = type(apiVersion, kind).collection();
    resources
        .store()
        .onChange(
            change -> {
              if (change.collection().equals(collection)) {
                listener.accept(change);
              }
            });
  }

  private ResourceType type(String apiVersion, String kind) {
    return resources
        .registry()
        .ofKind(apiVersion, kind)
        .orElseThrow(() -> new IllegalArgumentException("not served: " + apiVersion + " " + kind));
  }

  /** Stops the server and discards all objects. The credentials are kept. */
  @Override
  public void close() throws IOException {
    for (Relay relay : relays) {
      relay.close();
    }
    frontend.close();
  }
}
