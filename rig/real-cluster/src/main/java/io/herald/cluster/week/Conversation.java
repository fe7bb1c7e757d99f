package io.herald.cluster.week;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.spread.Greeting;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import io.herald.lab.network.Sleep;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Requests to the echo port of one pod. It must be opened and used on a thread in the client's
 * namespace. Not thread-safe.
 */
abstract class Conversation implements AutoCloseable {
  /**
   * The timeout of a greeting. It expires before TCP retransmits a SYN, because a probe must show
   * whether a port worked at one moment.
   */
  private static final int GREETING_MILLIS = 900;

  private static final Duration POLL = Duration.ofMillis(200);
  private static final int MAX_ANSWER = 200;

  final Greeting greeting;

  private Conversation(Greeting greeting) {
    this.greeting = greeting;
  }

  /** Returns a conversation with the pod that answers first, or nothing if none does. */
  static Optional<Conversation> open(Kind kind, InetSocketAddress from, InetSocketAddress server) {
    try {
      return switch (kind) {
        case CONNECTION -> Optional.of(Connection.open(from, server));
        case FLOW -> Optional.of(Flow.open(from, server));
        case SESSION -> Session.open(from.getAddress(), server);
      };
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Opens a conversation only for its greeting. */
  static Optional<Greeting> greet(Kind kind, InetSocketAddress server) {
    return greet(kind, new InetSocketAddress(0), server);
  }

  private static Optional<Greeting> greet(
      Kind kind, InetSocketAddress from, InetSocketAddress server) {
    var opened = open(kind, from, server);
    opened.ifPresent(Conversation::close);
    return opened.map(conversation -> conversation.greeting);
  }

  /** Begins a request. */
  abstract void ask() throws IOException;

  /**
   * Waits briefly for the answer to the last request.
   *
   * @return {@link Ending#FINISHED} if the pod has answered, {@link Ending#HUNG} if nothing has
   *     happened yet, and otherwise how the conversation broke
   */
  abstract Ending poll() throws IOException;

  @Override
  public abstract void close();

  private static final class Connection extends Conversation {
    private final Socket socket;
    private final BufferedReader in;

    private Connection(Socket socket, BufferedReader in) throws IOException {
      super(Greeting.parse(Objects.requireNonNullElse(in.readLine(), "")));
      this.socket = socket;
      this.in = in;
      socket.setSoTimeout((int) POLL.toMillis());
    }

    static Connection open(InetSocketAddress from, InetSocketAddress server) throws IOException {
      var socket = new Socket();
      try {
        // A reset at the end removes the connection from the nodes' conntrack tables at once.
        socket.setSoLinger(true, 0);
        socket.setSoTimeout(GREETING_MILLIS);
        socket.bind(from);
        socket.connect(server, GREETING_MILLIS);
        var text = new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII);
        return new Connection(socket, new BufferedReader(text, MAX_ANSWER));
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    }

    @Override
    void ask() throws IOException {
      socket.getOutputStream().write('.');
    }

    @Override
    Ending poll() throws IOException {
      try {
        return in.read() == '.' ? Ending.FINISHED : Ending.CLOSED;
      } catch (SocketTimeoutException e) {
        return Ending.HUNG;
      }
    }

    @Override
    public void close() {
      try {
        socket.close();
      } catch (IOException e) {
        // The connection is no longer needed.
      }
    }
  }

  /** An ICMP error counts as a lost answer, because nodes send only a few of them per second. */
  private static final class Flow extends Conversation {
    private final DatagramSocket socket;

    private Flow(DatagramSocket socket) throws IOException {
      super(query(socket, GREETING_MILLIS));
      this.socket = socket;
    }

    static Flow open(InetSocketAddress from, InetSocketAddress server) throws IOException {
      var socket = new DatagramSocket(from);
      try {
        socket.connect(server);
        return new Flow(socket);
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    }

    /** Discards the late answers to earlier queries. {@link #poll} sends the query. */
    @Override
    void ask() {
      try {
        while (true) {
          receive(socket, 1);
        }
      } catch (IOException e) {
        // No answer is left.
      }
    }

    @Override
    Ending poll() {
      try {
        var answer = query(socket, (int) POLL.toMillis());
        return answer.equals(greeting) ? Ending.FINISHED : Ending.REROUTED;
      } catch (SocketTimeoutException e) {
        return Ending.HUNG;
      } catch (IOException e) {
        Sleep.during(POLL);
        return Ending.HUNG;
      }
    }

    private static Greeting query(DatagramSocket socket, int millis) throws IOException {
      socket.send(new DatagramPacket(new byte[1], 1));
      return receive(socket, millis);
    }

    private static Greeting receive(DatagramSocket socket, int millis) throws IOException {
      var answer = new DatagramPacket(new byte[MAX_ANSWER], MAX_ANSWER);
      socket.setSoTimeout(millis);
      socket.receive(answer);
      return Greeting.parse(
          new String(answer.getData(), 0, answer.getLength(), StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  /**
   * Each {@link #poll} is a short connection of its own. It uses a new port, because Cilium sends a
   * recently used one to its former pod.
   */
  private static final class Session extends Conversation {
    private final InetAddress from;
    private final InetSocketAddress server;

    private Session(Greeting greeting, InetAddress from, InetSocketAddress server) {
      super(greeting);
      this.from = from;
      this.server = server;
    }

    static Optional<Conversation> open(InetAddress from, InetSocketAddress server) {
      return request(from, server).map(first -> new Session(first, from, server));
    }

    private static Optional<Greeting> request(InetAddress from, InetSocketAddress server) {
      return Conversation.greet(Kind.CONNECTION, Clients.unusedPort(from), server);
    }

    @Override
    void ask() {}

    @Override
    Ending poll() {
      var answer = request(from, server);
      if (answer.isEmpty()) {
        Sleep.during(POLL);
        return Ending.HUNG;
      }
      return answer.get().pod().equals(greeting.pod()) ? Ending.FINISHED : Ending.REROUTED;
    }

    @Override
    public void close() {}
  }
}
