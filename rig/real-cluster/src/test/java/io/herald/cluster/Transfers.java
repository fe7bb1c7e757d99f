package io.herald.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.spread.Target;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One download or upload for each of several addresses. Each is throttled to last about 20 s. */
final class Transfers {
  static final String WHOLE = "whole";

  private static final int BLOCK = 65_536;
  private static final int BLOCKS = 400;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Map<String, CompletableFuture<String>> results = new LinkedHashMap<>();

  private interface Transfer {
    /** Returns the number of bytes that have arrived. */
    long run(Socket socket) throws IOException;
  }

  private Transfers(Host client, List<String> addresses, int port, Transfer transfer) {
    for (var address : addresses) {
      var socket = client.namespace().call(() -> connect(address, port));
      results.put(
          address,
          CompletableFuture.supplyAsync(
              () -> run(socket, transfer), task -> new Thread(task).start()));
    }
  }

  /** Returns once all downloads have connected. */
  static Transfers download(Host client, List<String> addresses) {
    return new Transfers(client, addresses, Target.DOWNLOAD_PORT, Transfers::receive);
  }

  /** Returns once all uploads have connected. */
  static Transfers upload(Host client, List<String> addresses) {
    return new Transfers(client, addresses, Target.UPLOAD_PORT, Transfers::send);
  }

  /** Waits for the transfers, and returns {@link #WHOLE} or the failure for each address. */
  Map<String, String> finish() {
    var all = new LinkedHashMap<String, String>();
    results.forEach((address, result) -> all.put(address, result.join()));
    return all;
  }

  private static Socket connect(String address, int port) throws IOException {
    var socket = new Socket();
    // A small buffer keeps the server sending until the end of the download.
    socket.setReceiveBufferSize(BLOCK);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.bind(Clients.unusedPort());
    socket.connect(new InetSocketAddress(Addresses.parse(address), port), TIMEOUT_MILLIS);
    return socket;
  }

  private static String run(Socket socket, Transfer transfer) {
    try (socket) {
      long bytes = transfer.run(socket);
      return bytes == (long) BLOCK * BLOCKS ? WHOLE : bytes + " bytes";
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static long receive(Socket socket) throws IOException {
    long bytes = 0;
    for (int i = 0; i < BLOCKS; i++) {
      bytes += socket.getInputStream().readNBytes(BLOCK).length;
      Sleep.during(PAUSE);
    }
    return bytes;
  }

  private static long send(Socket socket) throws IOException {
    for (int i = 0; i < BLOCKS; i++) {
      socket.getOutputStream().write(new byte[BLOCK]);
      Sleep.during(PAUSE);
    }
    socket.shutdownOutput();
    return Long.parseLong(new String(socket.getInputStream().readAllBytes(), US_ASCII).strip());
  }
}
