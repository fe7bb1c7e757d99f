package io.herald.lab.apiserver.rest;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.resources.Resources;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET pods/NAME:PORT/proxy/PATH} by passing the request on to the pod. Thread-safe.
 */
public final class PodProxy {
  private static final int TIMEOUT_MILLIS = 15_000;
  private static final String SUBRESOURCE = "/proxy/";

  /** The only request header that a speaker's pages depend on. */
  private static final String TOKEN = "herald-token";

  /** The network in which the pods' addresses are valid. */
  @FunctionalInterface
  public interface Network {
    /** Runs a task whose sockets are in that network. */
    Reply call(Callable<Reply> task);
  }

  private final Resources resources;
  private volatile @Nullable Network network;

  public PodProxy(Resources resources) {
    this.resources = resources;
  }

  /**
   * Pods are unreachable until this is called, so that nothing is sent to the machine's own
   * network.
   */
  public void connect(Network pods) {
    network = pods;
  }

  static boolean serves(Target target) {
    return target.type().plural().equals("pods") && target.subresource().equals("proxy");
  }

  /** Uses a thread for each request, because a request to a dead node blocks. */
  CompletionStage<Reply> handle(Target target, ApiRequest request) {
    if (!request.method().equals("GET")) {
      throw new ApiException(405, "MethodNotAllowed", "the lab passes on only GET requests");
    }
    String[] nameAndPort = target.name().split(":", 2);
    var pod = resources.store().get(target.type().collection(), target.namespace(), nameAndPort[0]);
    if (pod == null) {
      throw ApiException.notFound(target.type(), nameAndPort[0]);
    }
    String host = Json.text(pod, "status", "podIP");
    Network pods = network;
    if (pods == null || host.isEmpty()) {
      throw unavailable("the pod has no address that can be reached");
    }
    String address = host + ":" + (nameAndPort.length > 1 ? nameAndPort[1] : "80");
    int start = request.uri().indexOf(SUBRESOURCE);
    String path = start < 0 ? "" : request.uri().substring(start + SUBRESOURCE.length());
    return CompletableFuture.supplyAsync(
        () -> pods.call(() -> get(address, path, request)),
        task -> {
          var thread = new Thread(task, "lab-pod-proxy");
          thread.setDaemon(true);
          thread.start();
        });
  }

  private static Reply get(String address, String path, ApiRequest request) throws IOException {
    var url = URI.create("http://" + address + "/" + path).toURL();
    var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    // A persistent connection could later be reused by another lab.
    connection.setRequestProperty("Connection", "close");
    connection.setRequestProperty("Accept", request.accept().isEmpty() ? "*/*" : request.accept());
    connection.setRequestProperty(TOKEN, request.header(TOKEN));
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try {
      int status = connection.getResponseCode();
      try (InputStream body =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Reply.Whole(
            status,
            Objects.requireNonNullElse(connection.getContentType(), "binary"),
            body == null ? new byte[0] : body.readAllBytes());
      }
    } catch (IOException e) {
      String cause =
          e instanceof SocketTimeoutException
              ? "i/o timeout"
              : "connect: " + String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
      return Reply.json(503, unavailable("dial tcp " + address + ": " + cause).status());
    } finally {
      connection.disconnect();
    }
  }

  /** Uses the same message as Kubernetes, from which the commands extract the cause. */
  private static ApiException unavailable(String cause) {
    return new ApiException(503, "ServiceUnavailable", "error trying to reach service: " + cause);
  }
}
