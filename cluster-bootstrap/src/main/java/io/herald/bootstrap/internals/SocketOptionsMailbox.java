package io.herald.bootstrap.internals;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import akka.io.Inet;
import akka.io.Inet.SocketOption;
import akka.io.Tcp;
import com.typesafe.config.Config;
import io.herald.bootstrap.connections.HandshakeRate;
import io.herald.bootstrap.connections.KeepAlive;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * An Akka mailbox that adds TCP keepalive ({@link KeepAlive}) to every connection that the actor
 * system opens or accepts, and gives the remoting port the longest accept queue that the kernel
 * allows. It also applies the {@link HandshakeRate} to that port.
 *
 * <p>Akka's remoting has no setting for socket options. However, both remoting and Akka HTTP
 * request their sockets from the actor {@code /system/IO-TCP}. {@code herald-akka.conf} gives that
 * actor this mailbox, which rewrites the requests as they arrive.
 */
public final class SocketOptionsMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  private static final Logger log = LoggerFactory.getLogger(SocketOptionsMailbox.class);

  /**
   * The length of the remoting port's accept queue, which the kernel reduces to {@code
   * net.core.somaxconn}. Other speakers connect to this port to distinguish a paused speaker from a
   * dead node. If the queue were full, the kernel would ignore them, and the node would look dead.
   */
  private static final int REMOTING_BACKLOG = Integer.MAX_VALUE;

  private final String remotingPort;
  private final HandshakeRate handshakes;

  /** Akka calls this constructor by reflection. */
  public SocketOptionsMailbox(ActorSystem.Settings settings, Config config) {
    // Read the port as a string, because the setting is empty in an actor system without a remoting
    // port.
    remotingPort = settings.config().getString("akka.remote.artery.bind.port");
    handshakes = HandshakeRate.of(settings.setup());
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Requests();
  }

  private final class Requests extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1;

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      super.enqueue(receiver, envelope.copy(withOptions(envelope.message()), envelope.sender()));
    }
  }

  /**
   * Ends the input of a connection that the {@link HandshakeRate} does not admit, so that Akka
   * closes it without a handshake. A socket option is the only hook that sees the peer's address.
   * It must not close the socket itself, because Akka would then never accept another connection.
   */
  private final class Admission extends Inet.AbstractSocketOption {
    @Override
    public void afterConnect(Socket socket) {
      if (!handshakes.admits(socket.getInetAddress().getHostAddress())) {
        try {
          socket.shutdownInput();
        } catch (IOException e) {
          log.debug("the refused connection has already ended", e);
        }
      }
    }
  }

  private Object withOptions(Object request) {
    if (request instanceof Tcp.Connect connect) {
      return new Tcp.Connect(
          connect.remoteAddress(),
          connect.localAddress(),
          extended(connect.options(), new KeepAlive()),
          connect.timeout(),
          connect.pullMode());
    } else if (request instanceof Tcp.Bind bind) {
      boolean remoting = remotingPort.equals(Integer.toString(bind.localAddress().getPort()));
      return new Tcp.Bind(
          bind.handler(),
          bind.localAddress(),
          remoting ? REMOTING_BACKLOG : bind.backlog(),
          remoting
              ? extended(bind.options(), new KeepAlive(), new Admission())
              : extended(bind.options(), new KeepAlive()),
          bind.pullMode());
    }
    return request;
  }

  private static scala.collection.immutable.List<SocketOption> extended(
      scala.collection.Iterable<SocketOption> options, SocketOption... more) {
    List<SocketOption> all = new ArrayList<>(CollectionConverters.asJavaCollection(options));
    all.addAll(List.of(more));
    return CollectionConverters.asScala(all).toList();
  }
}
