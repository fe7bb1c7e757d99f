package io.herald.announcer.wire;

import io.herald.announcer.arpndp.AddressStats;
import io.herald.announcer.arpndp.ArpNdpResponder;
import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.GroupReports;
import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.arpndp.Probes;
import io.herald.announcer.arpndp.SpeakerMacs;
import io.herald.announcer.arpndp.VirtualMacFrames;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.announcer.neighbor.NeighborChecks;
import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.standin.StandIn;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.neighbor.LanProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.MacWire;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.capture.ProbePorts;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.link.LinkMonitor;
import io.herald.packets.link.LinkScanner;
import io.herald.packets.link.WireThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's interfaces ("the wire"), and the parts that send and capture frames on them.
 *
 * <p>The wire answers ARP and Neighbor Discovery for each announced address, sends gratuitous
 * announcements and refreshes, and defends the address against other hosts. It tracks interface
 * changes itself. All methods are thread-safe, and none waits for the network. No new request is
 * answered after {@link AddressWire#withdraw} has returned.
 */
public final class Wire implements LanProbes, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Wire.class);

  /** Nothing that the wire's threads do takes this long. */
  private static final Duration STUCK = Duration.ofSeconds(30);

  private final WireListener listener;
  private final ConcurrentMap<IpAddress, WireEntry> entries = new ConcurrentHashMap<>();
  private final AddressWire addresses;
  private final Subscriptions subscriptions;
  private final Probes probes;
  private final StallGuard guard = new StallGuard(this::silence);
  private final SpeakerMacs speakers = new SpeakerMacs();
  private final VirtualMacFrames virtualMacs =
      new VirtualMacFrames(entries, mac -> speakers.contains(mac, System.nanoTime()));
  private final Announcements announcements;
  private final GroupReports reports;
  private final WireThread thread;
  private final WireProblems problems = new WireProblems();
  private final KernelChecks kernel = KernelChecks.ofNode();
  private final LinkPorts ports;
  private final LinkMonitor monitor;

  private final StandIn standIn;
  private final ProbeBudget budget;
  private final NeighborChecks checks;
  private final ProbePorts probePorts = new ProbePorts();
  private final SynProber synProber;

  private volatile List<Link> links = List.of();

  /** Only connects the parts. None calls back before {@link #open} starts the threads. */
  private Wire(WireSettings settings, WireListener listener) {
    this.listener = listener;

    PacketCeiling ceiling = new PacketCeiling(settings.packetsPerSecond(), System.nanoTime());
    probes = new Probes(ceiling);
    announcements =
        new Announcements(
            entries,
            this::openPorts,
            new GratuitousSender(settings.refreshInterval(), ceiling, System.nanoTime()),
            virtualMacs::isWanted);
    ArpNdpResponder responder =
        new ArpNdpResponder(
            entries,
            this::isWatched,
            mac -> speakers.contains(mac, System.nanoTime()),
            new CaptureHandler(
                entries,
                this::openPorts,
                speakers,
                probes,
                announcements,
                this::execute,
                this::tell),
            System::nanoTime);
    ports = new LinkPorts(settings.promiscuous(), guarded(responder), new FromPorts(), problems);
    synProber = new SynProber(ports::open, probePorts::next, System::nanoTime);
    reports = new GroupReports(ports.groups());
    monitor = new LinkMonitor(LinkScanner.ofNode(settings.excludedInterfaces()), this::onLinkScan);
    subscriptions = new Subscriptions(ports, monitor::execute, entries::containsKey);
    budget = new ProbeBudget(ceiling.forNodeProbes());
    checks = new NeighborChecks(budget, this::send);
    standIn =
        new StandIn(
            mac -> speakers.contains(mac, System.nanoTime()),
            address ->
                Optional.ofNullable(entries.get(address)).filter(WireEntry::announces).isPresent(),
            TcpProbe::start,
            budget,
            this::execute,
            new FromStandIn(),
            System::nanoTime);
    thread = new WireThread(this::pump);
    addresses =
        new WireAddresses(
            entries,
            subscriptions,
            announcements,
            probes,
            standIn,
            settings.standIn(),
            speakers,
            ports,
            monitor,
            thread);
  }

  /**
   * Opens the node's usable interfaces. Takes some 100 ms, as it warms up the JVM. A node without
   * usable interfaces is reported in {@link #problems}.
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

  private BiConsumer<FramePort, byte[]> guarded(ArpNdpResponder responder) {
    return (port, captured) -> {
      guard.check(System.nanoTime());
      byte[] frame = virtualMacs.incoming(port, captured).orElse(null);
      if (frame != null && !synProber.onFrame(port, frame)) {
        responder.onFrame(port, frame);
        standIn.onFrame(port, frame);
        Optional.ofNullable(EthernetFrame.decode(frame))
            .flatMap(decoded -> NeighborFrames.reply(port.name(), decoded))
            .ifPresent(this::onReply);
      }
    };
  }

  private void onReply(NeighborReply reply) {
    checks.onReply(reply);
    budget.onReply(reply);
  }

  private void send(String link, EthernetFrame frame) {
    sendRaw(link, mac -> frame.encode());
  }

  /** Sends a frame that is made from an interface's MAC address, if that interface is open. */
  public void sendRaw(String link, Function<MacAddress, byte[]> frame) {
    ports.open().stream()
        .filter(port -> port.name().equals(link))
        .forEach(port -> port.send(frame.apply(port.mac())));
  }

  /** Returns the part that announces addresses and stands in for other speakers. */
  public AddressWire addresses() {
    return addresses;
  }

  /** Returns the part that the rules for virtual MAC addresses use. */
  public MacWire virtualMacs() {
    return new VirtualMacPort(
        entries, virtualMacs, guard, addresses, (link, frame) -> sendRaw(link, mac -> frame));
  }

  /**
   * Sets what runs when switches must learn this node's virtual MAC addresses. It must not block.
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
   * Returns a task that the hello's thread must run at least once in {@code longestPause}. If it is
   * overdue, every address is withdrawn before any other frame is sent, and {@link
   * WireListener#silenced} is called.
   */
  public Runnable detectStalls(Duration longestPause) {
    guard.expect(longestPause.toNanos());
    return () -> guard.beat(System.nanoTime());
  }

  private void silence(long nanos) {
    Set<IpAddress> silenced = Set.copyOf(entries.keySet());
    if (!silenced.isEmpty()) {
      log.atWarn()
          .addKeyValue("millis", nanos / 1_000_000)
          .addKeyValue("addresses", silenced.size())
          .log("this process was paused; withdrawing its addresses");
      silenced.forEach(addresses::withdraw);
      tell(l -> l.silenced(silenced));
    }
  }

  /** Sends and receives the segments of the forwarding check on the open interfaces. */
  public ProbeWire probeWire() {
    return synProber;
  }

  @Override
  public boolean hasReceivedSince(long nanos) {
    return ports.open().stream().anyMatch(port -> port.hasReceivedSince(nanos));
  }

  @Override
  public List<Link> links() {
    return links;
  }

  /** Returns the problems that currently interfere with announcing. */
  public List<WireProblem> problems() {
    List<WireProblem> all = new ArrayList<>(problems.current());
    Map<IpAddress, LinkSelection> selections = new HashMap<>();
    entries.forEach((address, entry) -> selections.put(address, entry.announced().links()));
    all.addAll(kernel.problems(links, selections));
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

  /** Returns which of the wire's threads have ended or are stuck, or an empty string. */
  public String stuck() {
    return Stream.of(thread.loop(), monitor.loop())
        .map(loop -> loop.problem(STUCK))
        .filter(problem -> !problem.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** The counters of every announced address. */
  public Map<IpAddress, AddressStats> stats() {
    Map<IpAddress, AddressStats> stats = new TreeMap<>();
    entries.forEach((address, entry) -> stats.put(address, entry.stats()));
    return stats;
  }

  /** The counters of every open interface, by name. */
  public Map<String, LinkStats> linkStats() {
    Map<String, LinkStats> stats = new TreeMap<>();
    ports.open().forEach(port -> stats.put(port.name(), port.stats()));
    return stats;
  }

  /** Stops answering and closes the interfaces. Nothing is sent. */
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

  private Collection<LinkCapture> openPorts() {
    return ports.open();
  }

  private boolean isWatched(IpAddress address) {
    return subscriptions.isStandby(address) || probes.isProbing(address);
  }

  // Runs on the monitor's thread.

  private void onLinkScan(LinkScanner.Scan scan) {
    if (!ports.reconcile(scan)) {
      monitor.retrySoon();
    }
  }

  private final class FromPorts implements LinkPorts.Events {

    @Override
    public void changed(List<Link> now, List<LinkCapture> ready, List<LinkCapture> gone) {
      ready.forEach(port -> port.translateWith(frame -> virtualMacs.outgoing(port, frame)));
      boolean news = !now.equals(links);
      links = now;
      thread.execute(
          () -> {
            gone.forEach(reports::forget);
            ready.forEach(port -> reports.start(port, System.nanoTime()));
            // Frames sent without a carrier were lost, so the announcements start again.
            announcements.restartOn(Stream.concat(gone.stream(), ready.stream()).toList());
          });
      if (news) {
        tell(l -> l.linksChanged(now));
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

  private final class FromStandIn implements StandIn.Events {

    @Override
    public void nodeAnswers(String node, boolean answers) {
      tell(l -> l.nodeAnswers(node, answers));
    }

    @Override
    public void announcedElsewhere(IpAddress address, MacAddress mac, String link) {
      tell(l -> l.conflict(new Conflict(address, mac, link, true)));
    }

    @Override
    public void selfTestFinished(String node, String link, boolean passed) {
      problems.standInHeard(node, link, passed);
    }
  }

  private void execute(Runnable command) {
    thread.execute(command);
  }

  // Runs on the announcing thread.

  private long pump(long now) {
    guard.check(System.nanoTime());
    // Probes of nodes come first, or a long takeover would use up a configured ceiling.
    return Stream.of(
            standIn.pump(ports.open(), now),
            checks.pump(now),
            announcements.pump(now),
            probes.pump(now),
            reports.pump(now))
        .min(Long::compare)
        .orElseThrow();
  }

  private void tell(Consumer<WireListener> news) {
    thread.execute(
        () -> {
          try {
            news.accept(listener);
          } catch (RuntimeException e) {
            log.error("the wire's listener failed", e);
          }
        });
  }
}
