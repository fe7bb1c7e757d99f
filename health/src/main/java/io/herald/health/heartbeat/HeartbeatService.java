package io.herald.health.heartbeat;

import io.herald.actors.nodes.HeartbeatTrust;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.runtime.threads.BackOff;
import io.herald.runtime.threads.Progress;
import io.herald.runtime.threads.ThrottledErrorLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the heartbeat protocol: an I/O loop around {@link PeerTable}. A single thread receives,
 * sends and checks deadlines, so no peer is suspected while its datagrams are unread. One iteration
 * of that loop is called a round.
 *
 * <p>All methods but {@link #hearsAnyPeer} may be called from any thread, and only {@link #close}
 * blocks. They take effect in order on the service's thread. The listener is called on that thread
 * and must not block.
 */
public final class HeartbeatService implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HeartbeatService.class);

  /** The maximum size of the content of one message that {@link #sendMessage} sends to a peer. */
  public static final int MAX_MESSAGE_BYTES = PeerMessageCodec.MAX_CONTENT;

  /**
   * The most datagrams that one iteration of the I/O loop reads from one socket, so that a flood on
   * that socket does not starve the others.
   */
  private static final int MAX_READS_PER_ROUND = 64;

  /**
   * The pause after a failed iteration of the I/O loop, which keeps a persistent fault from
   * spinning the thread.
   */
  private static final long PAUSE_NANOS = 10_000_000;

  /**
   * The time without progress after which the heartbeat thread counts as stuck. This is far longer
   * than an iteration of its I/O loop, which waits for at most one heartbeat interval of up to
   * {@link HeartbeatSettings#MAX_INTERVAL}.
   */
  private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
  private static final long RECONNECT_NANOS = 1_000_000_000;

  private final HeartbeatSockets sockets;
  private final PeerKernelProbes probes;
  private final PeerTable table;
  private final Consumer<Observation> listener;
  private final long origin = System.nanoTime();
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final Queue<InetSocketAddress> refusedOnSend = new ArrayDeque<>();
  private final ByteBuffer out = ByteBuffer.allocateDirect(PeerMessageCodec.MAX_LENGTH);
  private final ByteBuffer in = ByteBuffer.allocateDirect(PeerMessageCodec.MAX_LENGTH + 1);
  private final Consumer<SelectionKey> reader = this::read;
  private final Thread thread;
  private final HeartbeatTrust trust = new HeartbeatTrust(System::nanoTime);
  private final HeartbeatCounters counters = new HeartbeatCounters();
  private final ThrottledErrorLog errorLog = new ThrottledErrorLog(log);
  private HeartbeatCodec codec;
  private PeerMessageCodec messageCodec;
  private PeerSet peers = PeerSet.EMPTY;
  private long reconnectAt = Long.MAX_VALUE;
  private boolean failed;
  private final Progress progress;
  private volatile Runnable everyRound = () -> {};
  private volatile boolean running = true;

  private HeartbeatService(
      HeartbeatSockets sockets,
      InetSocketAddress local,
      long incarnation,
      MeshKeys keys,
      HeartbeatSettings settings,
      Consumer<Observation> listener) {
    this.sockets = sockets;
    this.probes = new PeerKernelProbes(local, sockets::selector);
    this.listener = listener;
    this.codec = new HeartbeatCodec(keys);
    this.messageCodec = new PeerMessageCodec(keys);
    this.table = new PeerTable(local, incarnation, settings, 0, new TableOutput());
    this.thread = new Thread(this::run, "herald-hello");
    this.thread.setDaemon(true);
    this.progress = new Progress(thread);
  }

  /**
   * Binds the UDP port and starts the heartbeat thread. There are no peers until {@link
   * #updatePeers} is called.
   *
   * @param local this node's address and port as the peers know them, not a wildcard address
   * @param incarnation a random number, not 0, that identifies this process
   * @throws IOException if the port cannot be bound; the message names the fix
   * @throws IllegalArgumentException if {@code local} is not a single address
   */
  public static HeartbeatService start(
      InetSocketAddress local,
      long incarnation,
      MeshKeys keys,
      HeartbeatSettings settings,
      Consumer<Observation> listener)
      throws IOException {
    if (local.isUnresolved() || local.getAddress().isAnyLocalAddress() || local.getPort() == 0) {
      throw new IllegalArgumentException(
          "heartbeat address %s must be one address of this node, with a port".formatted(local));
    }
    return start(new HeartbeatSockets(local), local, incarnation, keys, settings, listener);
  }

  static HeartbeatService start(
      HeartbeatSockets sockets,
      InetSocketAddress local,
      long incarnation,
      MeshKeys keys,
      HeartbeatSettings settings,
      Consumer<Observation> listener) {
    HeartbeatService service =
        new HeartbeatService(sockets, local, incarnation, keys, settings, listener);
    service.thread.start();
    return service;
  }

  public void updatePeers(PeerSet next) {
    command(
        () -> {
          peers = next;
          connect();
          table.peersChanged(next, now());
        });
  }

  private void connect() {
    boolean all = sockets.connectTo(peers.watched());
    reconnectAt = all ? Long.MAX_VALUE : now() + RECONNECT_NANOS;
  }

  public void updateKeys(MeshKeys keys) {
    command(
        () -> {
          codec = new HeartbeatCodec(keys);
          messageCodec = new PeerMessageCodec(keys);
        });
  }

  public void updateCluster(ClusterIdentity cluster) {
    command(() -> table.cluster(cluster, now()));
  }

  /**
   * Tells all peers, at once and in every later heartbeat, whether this speaker is about to stop.
   */
  public void setLeaving(boolean leaving) {
    command(() -> table.setLeaving(leaving, now()));
  }

  /**
   * Sets a callback that the heartbeat thread runs before each iteration of its I/O loop, and so at
   * least once per heartbeat interval. As long as the callback runs on time, heartbeats are sent on
   * time. It is skipped after a failed iteration, because the peers may then receive no heartbeats.
   * It must not block.
   */
  public void everyRound(Runnable beat) {
    everyRound = beat;
  }

  /**
   * Sends a signed, replay-protected message, which the peer's service reports as {@link
   * Observation.MessageReceived}. The message is dropped silently if no valid heartbeat has arrived
   * from {@code peer} yet, and the network may lose it. A caller that needs an answer must
   * therefore repeat it.
   *
   * @param content at most {@link #MAX_MESSAGE_BYTES} bytes, which must not be changed afterwards
   */
  public void sendMessage(InetSocketAddress peer, byte[] content) {
    if (content.length > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(
          "a message of %d bytes is too long".formatted(content.length));
    }
    command(() -> table.messageFor(peer, content, now()).ifPresent(message -> send(peer, message)));
  }

  private void send(InetSocketAddress peer, PeerMessage message) {
    out.clear();
    messageCodec.encode(message, out);
    out.flip();
    transmit(peer);
  }

  /** Returns a snapshot of all peers. The stage never completes once the service is closed. */
  public CompletionStage<List<PeerView>> peers() {
    CompletableFuture<List<PeerView>> answer = new CompletableFuture<>();
    withPeers(answer::complete);
    return answer;
  }

  /**
   * Passes a snapshot of all peers to {@code viewer}. The viewer runs on the heartbeat thread, so
   * the snapshot is in order with the observations that the listener receives.
   */
  public void withPeers(Consumer<List<PeerView>> viewer) {
    command(() -> viewer.accept(table.peers(now())));
  }

  /**
   * Returns whether a heartbeat from any peer has arrived within the last two intervals. This
   * method may be called only on the heartbeat thread, that is, from the listener or from a
   * callback of {@link #withPeers}.
   */
  public boolean hearsAnyPeer() {
    return table.hearsAnyPeer(now());
  }

  /**
   * Returns the record of which cluster members' heartbeats arrive. It keeps Akka from marking such
   * a member unreachable while its TCP connections are only slow.
   */
  public HeartbeatTrust trust() {
    return trust;
  }

  public HeartbeatStats stats() {
    return counters.stats(probes);
  }

  /** Returns why the heartbeat thread has stopped working, or an empty string while it works. */
  public String stuck() {
    return progress.problem(STUCK_TIMEOUT);
  }

  /**
   * Stops the heartbeat thread and waits until the sockets are closed. The peers' heartbeats then
   * cause ICMP port-unreachable errors, which tell them that this speaker is gone.
   */
  @Override
  public void close() {
    running = false;
    sockets.selector().wakeup();
    LockSupport.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive() && !interrupted) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        interrupted = true;
      }
    }
  }

  private void command(Runnable command) {
    commands.add(command);
    sockets.selector().wakeup();
  }

  private long now() {
    return System.nanoTime() - origin;
  }

  private void run() {
    try {
      while (running) {
        attemptRound();
      }
    } finally {
      probes.close();
      sockets.close();
    }
  }

  /**
   * Runs one iteration of the I/O loop, and recovers from any failure so that the loop continues.
   * After an I/O error, the sockets are reopened.
   */
  private void attemptRound() {
    try {
      progress.markBusy();
      round();
      failed = false;
      progress.recordSuccess();
    } catch (IOException | ClosedSelectorException e) {
      failed = true;
      progress.recordFailure(e);
      errorLog.error("the heartbeat sockets failed, reopening them", e, now());
      reopen();
    } catch (RuntimeException e) {
      failed = true;
      progress.recordFailure(e);
      errorLog.error("an iteration of the heartbeat loop failed", e, now());
      pause(PAUSE_NANOS);
    }
  }

  private void reopen() {
    BackOff backOff = BackOff.exact(Duration.ofNanos(PAUSE_NANOS), MAX_BACKOFF);
    while (running) {
      pause(backOff.next().toNanos());
      try {
        probes.close();
        sockets.reopen();
        connect();
        return;
      } catch (IOException | RuntimeException e) {
        errorLog.error(
            "cannot open the heartbeat sockets: the other speakers receive no heartbeats from this node",
            e,
            now());
      }
    }
  }

  private void pause(long nanos) {
    if (running) {
      LockSupport.parkNanos(this, nanos);
    }
  }

  /**
   * Runs one iteration of the I/O loop. If no timer or command is due, it only waits for datagrams
   * and reads them. Otherwise it reads the pending datagrams, runs the queued commands, and checks
   * the peers' deadlines. That check uses the time from before the reads, so a heartbeat that
   * arrived in time is never missed.
   */
  private void round() throws IOException {
    if (!failed) {
      attempt(everyRound);
    }
    long asOf = now();
    long wait = table.wakeAt() - asOf;
    if (wait > 0 && commands.isEmpty() && refusedOnSend.isEmpty()) {
      sockets.selector().select(reader, (wait + 999_999) / 1_000_000);
      return;
    }
    sockets.selector().selectNow(reader);
    for (Runnable next = commands.poll(); next != null; next = commands.poll()) {
      attempt(next);
    }
    for (InetSocketAddress peer = refusedOnSend.poll(); peer != null; peer = refusedOnSend.poll()) {
      table.unreachable(peer, now());
    }
    if (asOf >= reconnectAt) {
      connect();
    }
    if (asOf >= table.wakeAt()) {
      long before = table.stalls();
      table.wake(asOf);
      counters.stalls.add(table.stalls() - before);
    }
  }

  private void attempt(Runnable command) {
    try {
      command.run();
    } catch (RuntimeException e) {
      errorLog.error("a task on the heartbeat thread failed", e, now());
    }
  }

  /**
   * Reads from a socket that is ready. Exceptions are only logged, so that a failure on one socket
   * stops neither the other reads nor the sending.
   */
  private void read(SelectionKey key) {
    try {
      readAll(key);
    } catch (RuntimeException e) {
      errorLog.error("could not read from a heartbeat socket", e, now());
    }
  }

  private void readAll(SelectionKey key) {
    if (key.attachment() instanceof PeerKernelProbes.Attempt attempt) {
      onProbeResult(attempt.peer(), probes.end(attempt));
      return;
    }
    DatagramChannel channel = (DatagramChannel) key.channel();
    for (int i = 0; i < MAX_READS_PER_ROUND; i++) {
      if (!readOne(channel, (InetSocketAddress) key.attachment())) {
        return;
      }
    }
  }

  private void onProbeResult(InetSocketAddress peer, TcpProbe.Result answer) {
    if (answer == TcpProbe.Result.ACCEPTED) {
      table.hostAnswered(peer, now());
    } else if (answer == TcpProbe.Result.REFUSED) {
      counters.refusals.increment();
      table.unreachable(peer, now());
    }
  }

  /**
   * Reads and handles one datagram or ICMP error, and returns whether the socket may have more.
   *
   * @param peer the peer to which the socket is connected, or {@code null} for the unconnected
   *     socket
   */
  private boolean readOne(DatagramChannel channel, InetSocketAddress peer) {
    in.clear();
    try {
      InetSocketAddress from = peer;
      if (peer == null) {
        from = (InetSocketAddress) channel.receive(in);
        if (from == null) {
          return false;
        }
      } else if (channel.read(in) == 0) {
        return false;
      }
      in.flip();
      received(from);
      return true;
    } catch (PortUnreachableException e) {
      counters.refusals.increment();
      table.unreachable(peer, now());
      return true;
    } catch (IOException e) {
      log.debug("could not read heartbeats from {}", peer, e);
      return false;
    }
  }

  private void received(InetSocketAddress from) {
    Decoded decoded =
        PeerMessageCodec.isPeerMessage(in) ? messageCodec.decode(in) : codec.decode(in);
    if (decoded instanceof Heartbeat heartbeat) {
      decoded = table.received(from, heartbeat, now());
      if (decoded instanceof Heartbeat && table.isVerified(from, heartbeat)) {
        updateTrust(from, table.isFromMember(heartbeat));
      }
    } else if (decoded instanceof PeerMessage message) {
      decoded = table.received(from, message);
    }
    if (decoded instanceof Rejection reason) {
      counters.rejected(reason);
    } else {
      counters.received.increment();
    }
  }

  private void updateTrust(InetSocketAddress peer, boolean isLiveMember) {
    IpAddress host = IpAddress.of(peer.getAddress());
    if (isLiveMember) {
      trust.recordHeartbeat(host);
    } else {
      trust.revoke(host);
    }
  }

  /** Sends the datagram that has been encoded into the buffer {@link #out} to {@code peer}. */
  private void transmit(InetSocketAddress peer) {
    DatagramChannel channel = sockets.channelTo(peer);
    try {
      int bytes = sockets.isUnconnected(channel) ? channel.send(out, peer) : channel.write(out);
      (bytes > 0 ? counters.sent : counters.sendErrors).increment();
    } catch (PortUnreachableException e) {
      // Queue the ICMP error for the next iteration of the I/O loop. It answers the previous
      // datagram to this peer, and the kernel has reported it instead of sending the current one.
      counters.refusals.increment();
      refusedOnSend.add(peer);
    } catch (IOException e) {
      // Only count the error. A missing route or an interface that is down is this node's fault,
      // and says nothing about the peer.
      counters.sendErrors.increment();
    }
  }

  /**
   * Sends the heartbeats, starts the TCP probes and delivers the observations that the {@link
   * PeerTable} produces.
   */
  private final class TableOutput implements PeerTable.Output {
    @Override
    public void send(InetSocketAddress peer, Heartbeat heartbeat) {
      out.clear();
      codec.encode(heartbeat, out);
      out.flip();
      transmit(peer);
    }

    @Override
    public void probe(InetSocketAddress peer) {
      TcpProbe.Result answer = probes.begin(peer, now());
      if (answer != TcpProbe.Result.NONE) {
        command(() -> onProbeResult(peer, answer));
      }
    }

    @Override
    public void observed(Observation observation) {
      // Let Akka mark a suspected peer unreachable at once, although its earlier heartbeats would
      // still prevent that. Make an exception for a peer whose process is only paused, because
      // pauses are common under overload.
      if (observation instanceof Observation.Suspected suspected
          && suspected.reason() != Suspicion.STALLED) {
        updateTrust(suspected.peer(), false);
      }
      try {
        listener.accept(observation);
      } catch (RuntimeException e) {
        errorLog.error("the heartbeat listener failed on " + observation, e, now());
      }
    }
  }
}
