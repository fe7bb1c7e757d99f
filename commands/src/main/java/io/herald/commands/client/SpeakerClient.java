package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.bootstrap.keys.Keyring;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.TokenSecret;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.view.SpeakerPod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends HTTP requests to the speakers' management port through the API server's pod proxy. Users
 * therefore need no network access to the nodes, but they need the permission to {@code get
 * pods/proxy}.
 */
final class SpeakerClient {

  /**
   * The timeout of one request to a speaker, which allows for a slow network. {@link ScatterGather}
   * stops waiting sooner for a speaker that is probably dead.
   */
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final String ACCEPTED = "application/json, text/*";

  private final ClusterAccess cluster;
  private final Map<String, Token> tokens = new ConcurrentHashMap<>();
  private final Map<String, JsonObject> podOfNamespace = new ConcurrentHashMap<>();

  /**
   * The token for the speakers' management port. If it could not be read, {@code value} is empty
   * and {@code problem} says why.
   */
  private record Token(String value, String problem) {}

  SpeakerClient(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  /**
   * Caches one speaker pod for each namespace. Its spec supplies the names of the allocator's Lease
   * and of the Secret with the speakers' key.
   */
  void cachePod(JsonObject pod) {
    podOfNamespace.putIfAbsent(Json.text(pod, "metadata", "namespace"), pod);
  }

  /** Returns the name of the allocator's Lease. */
  String leaseName(String namespace) {
    String name =
        new SpeakerContainer(cluster, podOfNamespace.getOrDefault(namespace, new JsonObject()))
            .variable("HERALD_ALLOCATOR_LEASE_NAME");
    return name.isEmpty() ? "herald-allocator" : name;
  }

  JsonObject state(SpeakerPod pod) throws AccessException {
    return Json.parse(get(pod, "/state"));
  }

  /** Returns the sections of a speaker's state that say what it announces and spreads. */
  JsonObject announcements(SpeakerPod pod) throws AccessException {
    return Json.parse(get(pod, "/state?section=announced&section=bgp&section=spread"));
  }

  /**
   * Returns the number of connections through a speaker's node, not counting those to the {@code
   * ignored} addresses, or empty if the speaker cannot count them.
   */
  OptionalLong connections(SpeakerPod pod, Set<String> ignored) throws AccessException {
    Optional<JsonObject> byAddress = connectionsByAddress(pod);
    if (byAddress.isPresent()) {
      JsonObject counts = byAddress.get();
      return OptionalLong.of(
          counts.keySet().stream()
              .filter(address -> !ignored.contains(address))
              .mapToLong(key -> Json.number(counts, key))
              .sum());
    }
    return OptionalLong.empty();
  }

  /** Returns a node's open connections by address, or empty if its speaker cannot count them. */
  Optional<JsonObject> connectionsByAddress(SpeakerPod pod) throws AccessException {
    JsonObject answer = Json.parse(get(pod, "/state?section=connectionsByAddress"));
    return Json.has(answer, "connectionsByAddress")
        ? Optional.of(Json.child(answer, "connectionsByAddress"))
        : Optional.empty();
  }

  /**
   * Returns the JSON in which a speaker reports the environment variables of its settings. It is
   * returned unparsed, to preserve the nulls that stand for unset variables.
   */
  String variables(SpeakerPod pod) throws AccessException {
    return get(pod, "/state?section=variables");
  }

  /** Returns the Akka cluster as this speaker sees it. */
  JsonObject members(SpeakerPod pod) throws AccessException {
    return Json.parse(get(pod, "/cluster/members"));
  }

  /**
   * Requests the allocator's last decision from the speaker that runs it.
   *
   * @param query selects a Service ({@code namespace=default&service=web}), the list of addresses
   *     ({@code addresses=all}) or the placement of all addresses after draining a node ({@code
   *     without=node1})
   */
  JsonObject decision(SpeakerPod pod, String query) throws AccessException {
    return Json.parse(get(pod, "/herald/decision?" + query));
  }

  /** Has a speaker test one address of a Service through the address's owner. */
  JsonObject test(SpeakerPod pod, ServiceKey key, IpAddress address) throws AccessException {
    String query = "namespace=%s&service=%s&address=%s";
    return Json.parse(
        get(pod, "/herald/test?" + query.formatted(key.namespace(), key.name(), address)));
  }

  /** Returns the metrics in the Prometheus text format. */
  String metrics(SpeakerPod pod) throws AccessException {
    return get(pod, "/metrics");
  }

  /** Returns a file of the status page. */
  String page(SpeakerPod pod, String path) throws AccessException {
    return get(pod, "/herald/ui/" + path);
  }

  private String get(SpeakerPod pod, String path) throws AccessException {
    String token = token(pod.namespace()).value();
    Map<String, String> headers =
        token.isEmpty()
            ? Map.of("Accept", ACCEPTED)
            : Map.of("Accept", ACCEPTED, SpeakerKey.TOKEN_HEADER, token);
    return cluster.text(pod.proxyPath() + path, Map.of(), headers, REQUEST_TIMEOUT);
  }

  /**
   * Returns the token for the speakers' management port, which is read once and cached. Failing to
   * read it is not an error yet, because speakers that run without a key require no token.
   */
  private Token token(String namespace) {
    return tokens.computeIfAbsent(
        namespace,
        unused -> {
          try {
            return new Token(readToken(namespace), "");
          } catch (IOException e) {
            return new Token("", String.valueOf(e.getMessage()));
          }
        });
  }

  /**
   * Reads and caches the token for the speakers' management port, which would otherwise happen
   * during the first request.
   */
  void loadToken(String namespace) {
    token(namespace);
  }

  boolean hasToken(String namespace) {
    return !token(namespace).value().isEmpty();
  }

  /**
   * Returns a message that tells the user why a request to a speaker failed with 403, and how to
   * fix that.
   */
  String explainForbidden(String namespace, String reason) {
    // Tell from the response body who refused the request, because the API server's proxy and the
    // speaker both respond with 403.
    if (reason.contains("pods/proxy")) {
      return "you lack the permission to get pods/proxy in namespace %s; ask for the Role herald-viewer"
          .formatted(namespace);
    }
    return hasToken(namespace)
        ? "the speakers reject the token from their Secret; if it was just replaced, try again in a"
            + " few minutes. The answer was: "
            + reason.strip()
        : "the speakers require a token, and " + token(namespace).problem();
  }

  /**
   * Reads the token for the speakers' management port. It derives the token from the speakers' key
   * if the user may read that. Otherwise it uses the Secret in which the speakers publish the token
   * for read-only users. That Secret is the second choice, because speakers that read their key
   * from a folder do not publish it.
   */
  String readToken(String namespace) throws IOException {
    try {
      return tokenFromKey(namespace);
    } catch (IOException noKey) {
      return publishedToken(namespace).orElseThrow(() -> noKey);
    }
  }

  private Optional<String> publishedToken(String namespace) throws IOException {
    String path = "/api/v1/namespaces/" + namespace + "/secrets/" + TokenSecret.NAME;
    try {
      byte[] token =
          Base64.getDecoder().decode(Json.text(cluster.get(path), "data", TokenSecret.KEY));
      // Accept only hexadecimal digits, because the token goes into an HTTP header, and anyone who
      // may write Secrets could have edited it.
      return Optional.of(new String(token, StandardCharsets.US_ASCII))
          .filter(text -> text.matches("\\p{XDigit}+"));
    } catch (AccessException e) {
      if (e.isUnauthorizedOrForbidden() || e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String tokenFromKey(String namespace) throws IOException {
    String secret =
        KeySecret.name(cluster, podOfNamespace.getOrDefault(namespace, new JsonObject()));
    JsonObject data = Json.child(secret(namespace, secret), "data");
    Map<String, byte[]> files = new HashMap<>();
    try {
      for (String file : data.keySet()) {
        files.put(file, Base64.getDecoder().decode(Json.text(data, file)));
      }
      // Use the key that is currently in force rather than the newest. During a key rotation, some
      // speakers have not loaded the newest key yet, but all accept the current one.
      return Keyring.read(files).current(Instant.now()).token();
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("Secret " + namespace + "/" + secret + ": " + e.getMessage(), e);
    }
  }

  private JsonObject secret(String namespace, String name) throws IOException {
    try {
      return cluster.get("/api/v1/namespaces/" + namespace + "/secrets/" + name);
    } catch (AccessException e) {
      if (e.isDenied()) {
        throw new IOException(
            ("you cannot read the Secret %1$s/%2$s; ask for the Role and the ClusterRole herald-viewer"
                    + " (docs/security.md)")
                .formatted(namespace, TokenSecret.NAME),
            e);
      }
      if (e.isNotFound()) {
        throw new IOException(
            ("the Secret %s/%s does not exist; speakers recreate a deleted Secret within five"
                    + " minutes, otherwise check HERALD_ENCRYPTION_SECRET on their DaemonSet")
                .formatted(namespace, name),
            e);
      }
      throw e;
    }
  }
}
