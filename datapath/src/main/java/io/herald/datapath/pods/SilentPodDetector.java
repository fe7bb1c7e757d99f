package io.herald.datapath.pods;

import io.herald.datapath.pods.ledger.Destination;
import io.herald.datapath.pods.script.SampleRules;
import io.herald.datapath.pods.script.SampleRules.Sample;
import io.herald.datapath.pods.silence.SilentPods;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.SilentPod;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.AddressSet;
import io.herald.model.plan.ProbeTarget;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the <i>silent</i> pods, which are ready but do not answer the clients that connect through
 * this node. In each round, the detector reads the SYNs that {@link SampleRules} has recorded,
 * looks them up in conntrack, and sends the probes that {@link SilentPods} asks for. {@link
 * PodRules} then sends new connections to other pods. The detector has its own thread, so that a
 * failover never waits for it. Thread-safe.
 */
public final class SilentPodDetector implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(SilentPodDetector.class);

  /**
   * The pause between two checks for pods that do not answer, while clients connect or a pod is
   * suspected.
   */
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(200);

  /**
   * The pause between two checks for pods that do not answer, while no clients connect. It is
   * shorter than {@link SampleRules#LIFETIME}, so that no recorded SYN expires unread.
   */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  /**
   * The time without a new client connection after which the detector checks for unanswered SYNs
   * only once per {@link #IDLE_INTERVAL}.
   */
  private static final Duration IDLE_AFTER = Duration.ofSeconds(30);

  /** The age from which a client's unanswered SYN causes probes of the pod that it was sent to. */
  private static final Duration OVERDUE = Duration.ofMillis(100);

  /** The maximum number of unresponsive pods that are listed for operators. */
  private static final int MAX_REPORTED = 100;

  /**
   * The arguments of the latest call of {@link #update}.
   *
   * @param links the interfaces on which external clients reach this node
   */
  private record Inputs(
      AddressMap<NodeRulesAddress> table, List<Link> links, Set<String> deadNodes) {}

  private record PendingSample(Sample sample, long sentAt) {}

  private final boolean skips;
  private final PodKernel kernel;
  private final Consumer<List<SilentPod>> onReport;
  private final Loop loop = new Loop("herald-samples", this::round);
  private final Set<IpAddress> visited = ConcurrentHashMap.newKeySet();

  private volatile Optional<Inputs> inputs = Optional.empty();
  private volatile Set<Destination> skipped = Set.of();
  private volatile List<SilentPod> report = List.of();
  private volatile List<ClientAnswer> answers = List.of();
  private volatile List<ProbeTarget> failingPorts = List.of();
  private volatile String problem = "";
  private volatile boolean full;
  private volatile Runnable onChange = () -> {};

  // Only the thread of the loop uses the fields below, until that thread has ended.
  private final SilentPods pods;
  private final ArrivalReader arrivals;
  private final List<PendingSample> pendingSamples = new ArrayList<>();
  private final SynProbes<Destination> probes;
  private Inputs applied = new Inputs(AddressMap.empty(), List.of(), Set.of());
  private Set<Sample> seen = Set.of();
  private long syncedAt;
  private long sampledAt;

  /**
   * Creates a detector, which does nothing until {@link #start} is called.
   *
   * @param skips whether to look for pods that do not answer. If not, the detector only records the
   *     results of the clients' handshakes ({@link #answers} and {@link #failingPorts})
   * @param onReport receives the list of unresponsive pods whenever it changes, and must not block
   */
  public SilentPodDetector(
      String node, boolean skips, PodKernel kernel, Consumer<List<SilentPod>> onReport) {
    this.skips = skips;
    this.onReport = onReport;
    this.kernel = kernel;
    arrivals = new ArrivalReader(kernel);
    syncedAt = kernel.now() - IDLE_INTERVAL.toNanos();
    sampledAt = kernel.now() - IDLE_AFTER.toNanos();
    pods = new SilentPods(node);
    probes = new SynProbes<>(kernel, pods::recordProbe);
  }

  public void start() {
    loop.start();
  }

  /**
   * Sets the listener that is called when the set of pods that should get no new connections
   * changes. The listener must not block.
   */
  void listen(Runnable listener) {
    onChange = listener;
  }

  void update(AddressMap<NodeRulesAddress> table, List<Link> links, Set<String> deadNodes) {
    inputs = Optional.of(new Inputs(table, links, deadNodes));
  }

  /** Returns the pods that should get no new connections. */
  Set<Destination> skipped() {
    return skipped;
  }

  /**
   * Returns the Service addresses to which external clients have sent a SYN since the last call.
   */
  List<IpAddress> takeVisitedAddresses() {
    List<IpAddress> taken = List.copyOf(visited);
    taken.forEach(visited::remove);
    return taken;
  }

  /**
   * Returns up to {@link #MAX_REPORTED} pods that have not answered new connections for {@code
   * SilentPods.REPORT_DELAY}, except those on dead nodes. A pod stays listed while it gets new
   * connections again as a test of whether it has recovered.
   */
  public List<SilentPod> report() {
    return report;
  }

  /**
   * Returns the TCP handshakes that external clients have completed through this node in the last
   * {@link SampleRules#LIFETIME}. Only a sample of the connections is covered.
   */
  public List<ClientAnswer> answers() {
    return answers;
  }

  /** Returns the Service ports at which external clients get no answer through this node. */
  public List<ProbeTarget> failingPorts() {
    return failingPorts;
  }

  /**
   * Returns whether the detector has reached its limit of Service ports, and ignores further ones.
   */
  public boolean isFull() {
    return full;
  }

  /** Returns why the detector does not work, or an empty string. */
  public String problem() {
    return problem;
  }

  private void round(Progress progress) throws InterruptedException {
    Duration pause = check();
    progress.markIdle();
    LockSupport.parkNanos(this, pause.toNanos());
  }

  /**
   * Does one round, and returns the pause before the next. Call this method only if the detector's
   * own thread has not been started.
   */
  public Duration check() throws InterruptedException {
    long now = kernel.now();
    try {
      if (inputs.isPresent()) {
        syncRules(inputs.get(), now);
        readSamples();
        judgeSamples();
        failingPorts = arrivals.read(kernel.now());
        probes.collect();
        pods.probes(kernel.now())
            .forEach(
                probe ->
                    probes.send(probe.destination(), probe.destination().pod(), probe.podPort()));
      }
      problem = "";
    } catch (IOException e) {
      if (problem.isEmpty()) {
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("this node cannot detect silent pods");
      }
      problem = String.valueOf(e.getMessage());
      pendingSamples.clear();
      failingPorts = List.of();
    }
    publish(kernel.now());
    boolean busy = problem.isEmpty() && (pods.isBusy() || now - sampledAt < IDLE_AFTER.toNanos());
    return busy ? BUSY_INTERVAL : IDLE_INTERVAL;
  }

  private void syncRules(Inputs next, long now) throws IOException, InterruptedException {
    if (!next.table().equals(applied.table())) {
      pods.updateTable(skips ? next.table() : AddressMap.empty());
      arrivals.updateTable(next.table());
    }
    applied = next;
    if (now - syncedAt >= IDLE_INTERVAL.toNanos()) {
      syncedAt = now;
      kernel.loadSampling(next.table().keySet(), next.links());
    }
  }

  private void readSamples() throws IOException {
    Map<Sample, Duration> remaining = kernel.samples();
    long now = kernel.now();
    remaining.forEach(
        (sample, time) -> {
          if (!seen.contains(sample)) {
            pendingSamples.add(
                new PendingSample(sample, now - SampleRules.LIFETIME.minus(time).toNanos()));
            sampledAt = now;
            visited.add(sample.connection().destination());
          }
        });
    pendingSamples.sort(Comparator.comparingLong(pending -> pending.sentAt() - now));
    seen = remaining.keySet();
  }

  /**
   * Looks up in conntrack whether pods have answered the recorded SYNs of clients, and records the
   * results. A SYN whose handshake may still complete is kept for the next call. A SYN without a
   * conntrack entry is ignored, because the kernel deletes the entry if the pod refuses the
   * connection.
   */
  private void judgeSamples() throws IOException {
    long now = kernel.now();
    Map<TcpConnection, Flow> flows =
        kernel.find(pendingSamples.stream().map(pending -> pending.sample().connection()).toList());
    List<ClientAnswer> recent = new ArrayList<>(answers);
    recent.removeIf(answer -> now - answer.at() > SampleRules.LIFETIME.toNanos());
    List<PendingSample> open = new ArrayList<>();
    for (PendingSample pending : pendingSamples) {
      Flow flow = flows.get(pending.sample().connection());
      if (flow == null) {
        continue;
      }
      Destination destination = new Destination(flow.destination(), flow.port(), flow.pod());
      long age = now - pending.sentAt();
      if (flow.assured()) {
        applied.links().stream()
            .filter(link -> link.index() == pending.sample().link())
            .forEach(
                link ->
                    recent.add(
                        new ClientAnswer(link.name(), flow.destination(), pending.sentAt())));
      }
      if (flow.assured() || age >= SynProbes.TIMEOUT.toNanos()) {
        pods.recordClient(destination, flow.answered(), now);
      } else {
        open.add(pending);
        if (!flow.answered() && age >= OVERDUE.toNanos()) {
          pods.suspect(destination, now);
        }
      }
    }
    pendingSamples.retainAll(new HashSet<>(open));
    answers = List.copyOf(recent);
  }

  private void publish(long now) {
    Set<Destination> next = pods.evaluate(now);
    full = pods.isFull();
    if (!next.equals(skipped)) {
      skipped = next;
      log.atInfo()
          .addKeyValue(
              "pods", next.stream().map(Destination::pod).distinct().limit(MAX_REPORTED).toList())
          .log("the pods that do not answer through this node have changed");
      onChange.run();
    }
    List<SilentPod> listed =
        pods.report(now)
            .filter(pod -> !applied.deadNodes().contains(pod.node()))
            .limit(MAX_REPORTED)
            .toList();
    if (!listed.equals(report)) {
      report = listed;
      onReport.accept(listed);
    }
  }

  /**
   * Stops the thread and deletes the nftables table. If the thread does not end within {@link
   * #IDLE_INTERVAL}, the table stays.
   */
  void stopAndDelete() throws IOException, InterruptedException {
    close();
    if (loop.join(IDLE_INTERVAL)) {
      kernel.loadSampling(AddressSet.EMPTY, List.of());
    }
  }

  /** Stops the thread. The nftables rules stay in the kernel, where they change no packet. */
  @Override
  public void close() {
    loop.close();
  }
}
