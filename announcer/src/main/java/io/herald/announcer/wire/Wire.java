package io.herald.announcer.wire;

import io.herald.announcer.arpndp.AddressProbes;
import io.herald.announcer.arpndp.AddressStats;
import io.herald.announcer.arpndp.ArpNdpResponder;
import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.GroupReports;
import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.arpndp.ReleasedAddresses;
import io.herald.announcer.arpndp.SpeakerMacs;
import io.herald.announcer.arpndp.VirtualMacFrames;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.announcer.neighbor.NeighborChecks;
import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.standin.StandIn;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.capture.ProbePorts;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.link.LinkMonitor;
import io.herald.packets.link.LinkScanner;
import io.herald.packets.link.SenderThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The speaker's packet I/O: it opens the node's network interfaces, and connects the components
 * that send and capture frames on them.
 *
 * <ul>
 *   <li>{@link ArpNdpResponder} answers ARP and NDP requests for the addresses of this node.
 *   <li>{@link Announcements} announces these addresses, and defends them against other hosts.
 *   <li>{@link AddressProbes} tests whether another host uses an address before this node takes it.
 *   <li>{@link StandIn} answers for nodes whose speaker is down.
 *   <li>{@link NeighborChecks} tests whether another node still answers ARP or NDP.
 *   <li>{@link SynProber} sends the SYNs of the forwarding check.
 *   <li>{@link LinkMonitor} and {@link LinkPorts} open and close interfaces as they come and go.
 * </ul>
 *
 * <p>Work enters in four places: {@link #addresses} receives the speaker's commands, {@link
 * #onFrame} the captured frames, {@link #pump} the timer, and {@link #onLinkScan} the interface
 * changes. Events leave through the {@link WireListener}.
 *
 * <p>All public methods are thread-safe, and none waits for the network. No new request for an
 * address is answered after {@link AddressWire#withdraw} has returned.
 */
public final class Wire implements LanHostProbes, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Wire.class);

  /**
   * The time after which a thread of the packet I/O counts as stuck if it is still busy with the
   * same task. No normal task takes this long.
   */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  private final WireListener listener;
  private final ConcurrentMap<IpAddress, WireEntry> entries = new ConcurrentHashMap<>();
  private final StallGuard guard = new StallGuard(this::withdrawAllAfterStall);
  private final SpeakerMacs speakers = new SpeakerMacs();
  private final VirtualMacFrames virtualMacs = new VirtualMacFrames(entries, this::isSpeaker);
  private final WireProblems problems = new WireProblems();
  private final KernelChecks kernel = KernelChecks.ofNode();
  private final ProbePorts probePorts = new ProbePorts();
  private final PacketCeiling ceiling;
  private final NodeAddressWatch nodeAddress;
  private volatile List<Link> links = List.of();

  // The components of the packet I/O, grouped in the order in which the constructor creates them.
  private final SenderThread thread;
  private final LinkPorts ports;
  private final LinkMonitor monitor;
  private final Subscriptions subscriptions;
  private final GroupReports reports;

  private final AddressProbes probes;
  private final Announcements announcements;
  private final ArpNdpResponder responder;

  private final SynProber synProber;
  private final ProbeBudget budget;
  private final NeighborChecks checks;
  private final StandIn standIn;

  private final AddressWire addresses;

  /**
   * Creates and connects the components of the packet I/O. Each is created after those that it
   * takes as arguments. The order does not matter otherwise, because no component calls back into
   * this object before {@link #open} starts the threads.
   */
  private Wire(WireSettings settings, WireListener listener) {
    this.listener = listener;
    nodeAddress =
        new NodeAddressWatch(
            settings.nodeAddress(), this::isSpeaker, NodeAddressWatch::isOnThisNode);
    ceiling = new PacketCeiling(settings.packetsPerSecond(), System.nanoTime());

    // Create the sender thread, and the components that manage the network interfaces.
    thread = new SenderThread(this::pump);
    ports = new LinkPorts(settings.promiscuous(), this::onFrame, new LinkEvents(), problems);
    monitor = new LinkMonitor(LinkScanner.ofNode(settings.excludedInterfaces()), this::onLinkScan);
    subscriptions = new Subscriptions(ports, monitor::execute, entries::containsKey);
    reports = new GroupReports(ports.groups());

    // Create the components that probe for, announce and answer for this node's addresses.
    probes = new AddressProbes(ceiling);
    var sender = new GratuitousSender(settings.refreshInterval(), ceiling, System.nanoTime());
    announcements =
        new Announcements(
            entries,
            ports::openPorts,
            sender,
            new ReleasedAddresses(ceiling),
            virtualMacs::isWanted);
    var captured =
        new CaptureHandler(
            entries,
            ports::openPorts,
            speakers,
            probes,
            announcements,
            thread::executeMerged,
            this::notifyListener);
    responder =
        new ArpNdpResponder(entries, this::isWatched, this::isSpeaker, captured, System::nanoTime);

    // Create the components that probe other nodes, and answer for those whose speaker is down.
    synProber = new SynProber(ports::openPorts, probePorts::next, System::nanoTime);
    budget = new ProbeBudget(ceiling.forNodeProbes());
    checks = new NeighborChecks(budget, this::send);
    standIn =
        new StandIn(
            this::isSpeaker,
            this::isAnnounced,
            TcpProbe::start,
            budget,
            thread,
            new StandInEvents(),
            System::nanoTime);

    // Create the API through which the speaker gives these components work.
    addresses =
        new WireAddresses(
            entries,
            subscriptions,
            announcements,
            probes,
            standIn,
            settings.standIn(),
            speakers,
            nodeAddress,
            ports,
            monitor,
            thread);
  }

  /**
   * Opens the node's usable interfaces and starts to capture on them. The call takes about 100 ms,
   * because it first warms up the JVM. A node without usable interfaces causes no exception, and is
   * reported by {@link #problems}.
   *
   * @throws WireException if CAP_NET_RAW or libpcap is missing
   */
  public static Wire open(WireSettings settings, WireListener listener) {
    Preconditions.check();
    WarmUp.run();
    Wire wire = new Wire(settings, listener);
    if (!wire.monitor.hasKernelEvents()) {
      wire.problems.noLinkEvents();
    }
    wire.thread.start();
    wire.monitor.start();
    return wire;
  }

  /**
   * Sends a frame on the interface named {@code link}, or does nothing if that interface is not
   * open. The function {@code frame} builds the frame's bytes from the interface's MAC address.
   */
  public void sendRaw(String link, Function<MacAddress, byte[]> frame) {
    ports.openPorts().stream()
        .filter(port -> port.name().equals(link))
        .forEach(port -> port.send(frame.apply(port.mac())));
  }

  /** Returns the operations for announcing addresses and for standing in for other speakers. */
  public AddressWire addresses() {
    return addresses;
  }

  /**
   * Returns the operations that the code for virtual MAC addresses needs: reading which addresses
   * are announced, choosing the MAC address in ARP and NDP replies, and sending raw frames.
   */
  public VirtualMacIo virtualMacs() {
    return new VirtualMacPort(
        entries, virtualMacs, guard, addresses, (link, frame) -> sendRaw(link, mac -> frame));
  }

  /**
   * Sets the action that runs before this node announces an address that has a virtual MAC address.
   * The action is to send frames from the node's virtual MAC addresses, so that switches forward
   * them to this node's port. It must not block.
   */
  public void onReclaim(Runnable action) {
    announcements.onReclaim(action);
  }

  @Override
  public CompletionStage<Result> check(List<NeighborPath> paths, Duration timeout) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    if (thread.loop().isClosed()) {
      result.complete(Result.NOT_PROBED);
    } else {
      thread.execute(() -> checks.start(paths, timeout, result, System.nanoTime()));
    }
    return result.minimalCompletionStage();
  }

  /**
   * Enables the detection of long pauses of this process, and returns a task that the heartbeat
   * thread must run at least once every {@code longestPause}. If the task is overdue, other nodes
   * may have taken over. {@link PauseRecovery} then runs before another reply or announcement is
   * sent, and {@link WireListener#withdrawnAfterStall} is called when it has finished.
   */
  public Runnable detectStalls(Duration longestPause) {
    guard.setMaxStall(longestPause.toNanos());
    return () -> guard.beat(System.nanoTime());
  }

  /**
   * Returns the component that sends TCP SYNs through other nodes and receives the replies, to test
   * whether those nodes forward Service traffic.
   */
  public ProbeWire probeWire() {
    return synProber;
  }

  @Override
  public boolean hasReceivedSince(long nanos) {
    return ports.openPorts().stream().anyMatch(port -> port.hasReceivedSince(nanos));
  }

  @Override
  public List<Link> links() {
    return links;
  }

  public List<WireProblem> problems() {
    List<WireProblem> all = new ArrayList<>(problems.current());
    Map<IpAddress, LinkSelection> selections = new HashMap<>();
    entries.forEach((address, entry) -> selections.put(address, entry.announced().links()));
    all.addAll(kernel.problems(links, selections));
    all.addAll(nodeAddress.problems(System.nanoTime()));
    return all;
  }

  /** Returns the interface of the default route, for each IP family that has one. */
  public Map<IpFamily, Link> defaultLinks() {
    Map<IpFamily, Link> found = new EnumMap<>(IpFamily.class);
    for (IpFamily family : IpFamily.values()) {
      kernel.defaultLink(links, family).ifPresent(link -> found.put(family, link));
    }
    return found;
  }

  /**
   * Returns a description of each problem of the {@link SenderThread} and the {@link LinkMonitor}:
   * the thread has ended, is stuck or keeps failing. The string is empty if both are healthy.
   */
  public String stuck() {
    return Stream.of(thread.loop(), monitor.loop())
        .map(loop -> loop.problem(STUCK_AFTER))
        .filter(problem -> !problem.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** Returns the counters of every address that this node answers for. */
  public Map<IpAddress, AddressStats> stats() {
    Map<IpAddress, AddressStats> stats = new TreeMap<>();
    entries.forEach((address, entry) -> stats.put(address, entry.stats()));
    return stats;
  }

  /** Returns the frame counters of every open interface, by interface name. */
  public Map<String, LinkStats> linkStats() {
    Map<String, LinkStats> stats = new TreeMap<>();
    ports.openPorts().forEach(port -> stats.put(port.name(), port.stats()));
    return stats;
  }

  /**
   * Stops answering for all addresses, stops the threads and closes the interfaces. No frame is
   * sent.
   */
  @Override
  public void close() {
    entries.clear();
    thread.close();
    probes.close();
    checks.close();
    monitor.close();
    ports.close();
    probePorts.close();
  }

  /**
   * Passes a captured frame to every component that reads frames. This method runs on the capture
   * thread of the interface that received the frame.
   */
  private void onFrame(FramePort port, byte[] captured) {
    guard.check(System.nanoTime());
    byte[] frame = virtualMacs.incoming(port, captured).orElse(null);
    if (frame != null && !synProber.onFrame(port, frame)) {
      responder.onFrame(port, frame);
      standIn.onFrame(port, frame);
      EthernetFrame decoded = EthernetFrame.decode(frame);
      if (decoded != null) {
        NeighborFrames.reply(port.name(), decoded).ifPresent(this::onReply);
        nodeAddress.onFrame(port.link(), decoded, System.nanoTime());
      }
    }
  }

  /** Counts a frame that is about to be sent, and returns it with virtual MAC addresses. */
  private byte[] outgoing(FramePort port, byte[] frame) {
    ceiling.transmitted(port, frame, System.nanoTime());
    return virtualMacs.outgoing(port, frame);
  }

  private void onReply(NeighborReply reply) {
    checks.onReply(reply);
    budget.onReply(reply);
  }

  /**
   * Lets each component send the probes, announcements and multicast listener reports that are due,
   * and returns the time at which the next one is due. This method runs on the {@link
   * SenderThread}.
   */
  private long pump(long now) {
    guard.check(System.nanoTime());
    // Send the probes of other nodes first. If a packet rate limit is configured, the announcements
    // of a large takeover would otherwise use it up.
    return Stream.of(
            standIn.pump(ports.openPorts(), now),
            checks.pump(now),
            announcements.pump(now),
            probes.pump(now),
            reports.pump(now))
        .min(Long::compare)
        .orElseThrow();
  }

  /**
   * Opens and closes interfaces to match their latest state, and retries after {@code
   * LinkMonitor.POLL_INTERVAL} if one cannot be opened. The {@link LinkMonitor} calls this method.
   */
  private void onLinkScan(LinkScanner.Scan scan) {
    if (!ports.reconcile(scan)) {
      monitor.retrySoon();
    }
  }

  /**
   * Withdraws every address after this process was paused for {@code nanos} nanoseconds, because
   * other nodes may have taken the addresses over.
   */
  private void withdrawAllAfterStall(long nanos) {
    if (!entries.isEmpty()) {
      log.atWarn()
          .addKeyValue("millis", nanos / 1_000_000)
          .addKeyValue("addresses", entries.size())
          .log("this process was paused; withdrawing its addresses until the LAN has been probed");
      PauseRecovery.run(addresses)
          .thenAccept(withdrawn -> notifyListener(target -> target.withdrawnAfterStall(withdrawn)));
    }
  }

  /** Calls the {@link WireListener} on the {@link SenderThread}, and logs any exception from it. */
  private void notifyListener(Consumer<WireListener> event) {
    thread.execute(
        () -> {
          try {
            event.accept(listener);
          } catch (RuntimeException e) {
            log.error("an event of the packet I/O could not be handled", e);
          }
        });
  }

  private void send(String link, EthernetFrame frame) {
    sendRaw(link, mac -> frame.encode());
  }

  private boolean isSpeaker(MacAddress mac) {
    return speakers.contains(mac, System.nanoTime());
  }

  /** Returns whether this node answers for {@code address} and is not giving it up. */
  private boolean isAnnounced(IpAddress address) {
    WireEntry entry = entries.get(address);
    return entry != null && entry.announces();
  }

  private boolean isWatched(IpAddress address) {
    return subscriptions.isStandby(address)
        || probes.isProbing(address)
        || announcements.isReleased(address);
  }

  private final class LinkEvents implements LinkPorts.Events {

    @Override
    public void changed(List<Link> current, List<LinkCapture> ready, List<LinkCapture> gone) {
      ready.forEach(port -> port.translateWith(frame -> outgoing(port, frame)));
      boolean differs = !current.equals(links);
      links = current;
      thread.execute(
          () -> {
            ceiling.retain(current);
            gone.forEach(reports::forget);
            ready.forEach(port -> reports.start(port, System.nanoTime()));
            // Restart the announcements on the interfaces that came up or changed, because frames
            // that were sent without a carrier are lost. On closed interfaces this only cancels
            // them.
            announcements.restartOn(Stream.concat(gone.stream(), ready.stream()).toList());
          });
      if (differs) {
        notifyListener(target -> target.linksChanged(current));
      }
    }

    @Override
    public void died(LinkCapture port) {
      monitor.execute(
          () -> {
            ports.closeFailed(port);
            monitor.retrySoon();
          });
    }
  }

  private final class StandInEvents implements StandIn.Events {

    @Override
    public void nodeAnswers(String node, boolean answers) {
      notifyListener(target -> target.nodeAnswers(node, answers));
    }

    @Override
    public void announcedElsewhere(IpAddress address, MacAddress mac, String link) {
      notifyListener(target -> target.conflict(new Conflict(address, mac, link, true)));
    }

    @Override
    public void selfTestFinished(String node, String link, boolean passed) {
      problems.standInSelfTestFinished(node, link, passed);
      if (!passed) {
        notifyListener(target -> target.standInRepliesDropped(node));
      }
    }
  }
}
