package io.herald.cluster;

import io.herald.cluster.spread.Target;
import io.herald.lab.network.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Several IPv4 clients on the client host, each with an address and a UDP socket of its own. */
final class ManyClients implements AutoCloseable {

  private final Host host;
  private final List<String> addresses;
  private final List<DatagramSocket> sockets;

  ManyClients(Host host, int count) {
    this.host = host;
    addresses = IntStream.range(0, count).mapToObj(i -> "192.168.1." + (100 + i)).toList();
    addresses.forEach(address -> host.namespace().ip("address add " + address + "/32 dev eth0"));
    sockets =
        addresses.stream()
            .map(
                address ->
                    host.namespace()
                        .call(() -> new DatagramSocket(new InetSocketAddress(address, 0))))
            .toList();
  }

  List<String> addresses() {
    return addresses;
  }

  /**
   * Returns the web page that each client gets, which names the pod's node. It is empty after a
   * failure.
   */
  List<String> pages(String service) {
    return addresses.parallelStream()
        .map(
            address ->
                host.namespace()
                    .run("curl", "-s", "-m", "2", "--interface", address, "http://" + service)
                    .output()
                    .strip())
        .toList();
  }

  /**
   * Returns the answer to each client's datagram, which names the pod and the source address that
   * it sees.
   */
  List<String> udpGreetings(String service) {
    return sockets.stream().map(socket -> query(socket, service)).toList();
  }

  private static String query(DatagramSocket socket, String service) {
    try {
      socket.setSoTimeout(5000);
      socket.send(
          new DatagramPacket(new byte[1], 1, new InetSocketAddress(service, Target.ECHO_PORT)));
      var answer = new DatagramPacket(new byte[200], 200);
      socket.receive(answer);
      return new String(answer.getData(), 0, answer.getLength(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    sockets.forEach(DatagramSocket::close);
    addresses.forEach(address -> host.namespace().ip("address del " + address + "/32 dev eth0"));
  }
}
