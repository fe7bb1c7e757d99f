package io.herald.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Git repository that clients can clone over HTTP on the loopback interface. */
final class GitServer implements AutoCloseable {
  private final Path folder;
  private final HttpServer server;

  /** Creates a repository with the branch {@code main}, and serves it. */
  GitServer(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    git("init --initial-branch=main");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/repository/info/refs", exchange -> uploadPack(exchange, true));
    server.createContext("/repository/git-upload-pack", exchange -> uploadPack(exchange, false));
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/repository";
  }

  void write(String name, String content) throws IOException {
    var file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }

  void commit() {
    git("add --all");
    git("commit --message=Change");
  }

  /** Runs Git in the repository. The arguments are separated by spaces. */
  void git(String arguments) {
    var command = "git -c user.name=Test -c user.email=test@example.com " + arguments;
    TestProcess.of(command.split(" ")).in(folder).run().orThrow();
  }

  private void uploadPack(HttpExchange exchange, boolean advertises) throws IOException {
    var option = advertises ? "--advertise-refs" : "--no-advertise-refs";
    var git =
        TestProcess.of("git", "upload-pack", "--stateless-rpc", option, folder.toString())
            .errorsToConsole()
            .start();
    try (exchange) {
      try (var input = git.getOutputStream()) {
        exchange.getRequestBody().transferTo(input);
      }
      var type = "application/x-git-upload-pack-" + (advertises ? "advertisement" : "result");
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(200, 0);
      if (advertises) {
        exchange.getResponseBody().write("001e# service=git-upload-pack\n0000".getBytes(US_ASCII));
      }
      git.getInputStream().transferTo(exchange.getResponseBody());
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
