package io.herald.cluster.week;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.spread.Greeting;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Sleep;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One client of the pods' echo port. It must run on a thread in the client's namespace. */
final class Visitor {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The timeout for connecting, which allows for two lost SYNs. */
  private static final int CONNECT_MILLIS = 4000;

  /**
   * The timeout of a probe. It expires before TCP retransmits a SYN, because a probe must show
   * whether the port worked at one moment.
   */
  private static final int PROBE_MILLIS = 900;

  private static final int ANSWER_MILLIS = 8000;
  private static final int MAX_ANSWER = 200;

  private final ServicePort port;
  private final InetSocketAddress server;
  private final BooleanSupplier stays;
  private final Instant begun = Instant.now();
  private Instant asked = begun;
  private String pod = "";

  /**
   * @param stays whether the client sends another request
   */
  Visitor(ServicePort port, BooleanSupplier stays) {
    this.port = port;
    this.stays = stays;
    server = new InetSocketAddress(Addresses.parse(port.address()), port.port());
  }

  /** Returns whether a pod answers one request to this address and port. */
  static boolean probe(ServicePort port, String address, int number) {
    var server = new InetSocketAddress(Addresses.parse(address), number);
    if (port.traffic() != Application.Traffic.UDP) {
      return greeting(server).isPresent();
    }
    try (var socket = new DatagramSocket()) {
      socket.connect(server);
      query(socket, PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  Visit visit(Kind kind) {
    Ending ending;
    try {
      ending =
          switch (kind) {
            case CONNECTION -> connection();
            case FLOW -> flow();
            case SESSION -> session();
          };
    } catch (IOException e) {
      var broken = e instanceof SocketTimeoutException ? Ending.HUNG : Ending.RESET;
      ending = pod.isEmpty() ? Ending.NOT_CONNECTED : broken;
    }
    return new Visit(port, kind, pod, begun, asked, Instant.now(), ending);
  }

  private Ending connection() throws IOException {
    try (var socket = new Socket()) {
      socket.bind(Clients.unusedPort());
      var in = connect(socket, server, CONNECT_MILLIS);
      pod = readGreeting(in).pod();
      socket.setSoTimeout(ANSWER_MILLIS);
      while (asksAgain()) {
        socket.getOutputStream().write('.');
        try {
          if (in.read() != '.') {
            return Ending.CLOSED;
          }
        } catch (SocketTimeoutException e) {
          // The client waits once more, because the reset for a vanished pod may answer only the
          // retransmission after 13 s. An answer that comes so late still counts as a hang.
          in.skip(1);
          return Ending.HUNG;
        }
      }
      return Ending.FINISHED;
    }
  }

  private Ending flow() throws IOException {
    try (var socket = new DatagramSocket(Clients.unusedPort())) {
      socket.connect(server);
      var first = query(socket, CONNECT_MILLIS);
      pod = first.pod();
      while (asksAgain()) {
        if (!query(socket, ANSWER_MILLIS).equals(first)) {
          return Ending.REROUTED;
        }
      }
      return Ending.FINISHED;
    }
  }

  /**
   * Connects repeatedly, and checks that the same pod answers. Failed connections are ignored,
   * because the other visits to the same port report them.
   */
  private Ending session() {
    do {
      var answered = greeting(server).map(Greeting::pod).orElse(pod);
      if (!pod.isEmpty() && !answered.equals(pod)) {
        return Ending.REROUTED;
      }
      pod = answered;
    } while (asksAgain());
    return Ending.FINISHED;
  }

  private boolean asksAgain() {
    if (!stays.getAsBoolean()) {
      return false;
    }
    Sleep.during(PAUSE);
    asked = Instant.now();
    return true;
  }

  private static Optional<Greeting> greeting(InetSocketAddress server) {
    try (var socket = new Socket()) {
      return Optional.of(readGreeting(connect(socket, server, PROBE_MILLIS)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static BufferedReader connect(Socket socket, InetSocketAddress server, int millis)
      throws IOException {
    // A reset at the end removes the connection from the nodes' conntrack tables at once.
    socket.setSoLinger(true, 0);
    socket.setSoTimeout(millis);
    socket.connect(server, millis);
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII), MAX_ANSWER);
  }

  private static Greeting readGreeting(BufferedReader in) throws IOException {
    return Greeting.parse(Objects.requireNonNullElse(in.readLine(), ""));
  }

  /** Repeats a query until it is answered or the time is up. */
  private static Greeting query(DatagramSocket socket, int millis) throws IOException {
    socket.setSoTimeout(PROBE_MILLIS);
    var answer = new DatagramPacket(new byte[MAX_ANSWER], MAX_ANSWER);
    for (int left = millis - PROBE_MILLIS; ; left -= PROBE_MILLIS) {
      socket.send(new DatagramPacket(new byte[1], 1));
      try {
        socket.receive(answer);
        return Greeting.parse(
            new String(answer.getData(), 0, answer.getLength(), StandardCharsets.US_ASCII));
      } catch (SocketTimeoutException e) {
        if (left <= 0) {
          throw e;
        }
      }
    }
  }
}
