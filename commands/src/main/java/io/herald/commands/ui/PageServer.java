package io.herald.commands.ui;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.herald.view.PageFile;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The HTTP server of {@code herald ui}, which passes the speakers' status page on to browsers on
 * this machine only.
 */
public final class PageServer implements AutoCloseable {
  private static final int THREADS = 8;
  private static final int MAX_PORT = 65_535;

  private final HttpServer server;
  private final Pages pages;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  /** The last copy of each static file, which lets a browser reload while the cluster is away. */
  private final Map<String, String> copies = new ConcurrentHashMap<>();

  private volatile boolean failing;

  private PageServer(HttpServer server, Pages pages) {
    this.server = server;
    this.pages = pages;
  }

  /** Starts the server on a port of the loopback interface. Port 0 selects a free one. */
  public static PageServer open(int port, Pages pages) throws IOException {
    if (port < 0 || port > MAX_PORT) {
      throw new IOException("--port must be between 0 and %d, not %d".formatted(MAX_PORT, port));
    }
    try {
      InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      PageServer server = new PageServer(HttpServer.create(here, 0), pages);
      server.server.setExecutor(server.threads);
      server.server.createContext("/", server::handle);
      server.server.start();
      return server;
    } catch (BindException e) {
      throw new IOException(
          "port %d of this machine is in use: choose another with --port".formatted(port), e);
    }
  }

  /** Fetches the page's static files, and throws if the cluster does not serve them. */
  public void load() throws IOException {
    for (PageFile file : PageFile.values()) {
      read(file.path());
    }
  }

  /**
   * Fetches a file of the page, or returns its copy if that fails. After a failure, the copies are
   * returned at once until a request succeeds, because each attempt can take many seconds.
   */
  private String read(String path) throws IOException {
    String copy = copies.get(path);
    if (copy != null && failing) {
      return copy;
    }
    try {
      String text = pages.read(path);
      failing = false;
      if (!path.equals(PageFile.DATA)) {
        copies.put(path, text);
      }
      return text;
    } catch (IOException e) {
      failing = true;
      if (copy == null) {
        throw e;
      }
      return copy;
    }
  }

  public String url() {
    return "http://" + host();
  }

  private String host() {
    return server.getAddress().getHostString() + ":" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath().substring(1);
      Optional<String> type = type(path);
      if (!hasLocalHostHeader(exchange) || !exchange.getRequestMethod().equals("GET")) {
        send(exchange, 403, "text/plain", "Only for a browser on this machine.\n");
      } else if (type.isEmpty()) {
        send(exchange, 404, "text/plain", "There is no such page.\n");
      } else {
        String text;
        try {
          text = read(path);
        } catch (IOException e) {
          send(exchange, 502, "text/plain", e.getMessage() + "\n");
          return;
        }
        send(exchange, 200, type.get(), text);
      }
    }
  }

  /**
   * Returns whether the request's Host header names this server's loopback address or localhost.
   * Rejecting other names keeps a web site from reading the page through DNS rebinding.
   */
  private boolean hasLocalHostHeader(HttpExchange exchange) {
    String host = String.valueOf(exchange.getRequestHeaders().getFirst("Host"));
    return Set.of(host(), "localhost:" + server.getAddress().getPort()).contains(host);
  }

  private static Optional<String> type(String path) {
    return path.equals(PageFile.DATA)
        ? Optional.of("application/json")
        : Arrays.stream(PageFile.values())
            .filter(file -> file.path().equals(path))
            .map(PageFile::type)
            .findFirst();
  }

  private static void send(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    PageFile.HEADERS.forEach(exchange.getResponseHeaders()::set);
    exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  /** Fetches the files of the status page, normally from a speaker. */
  @FunctionalInterface
  public interface Pages {
    /** Returns the file at a path relative to the page. */
    String read(String path) throws IOException;
  }
}
