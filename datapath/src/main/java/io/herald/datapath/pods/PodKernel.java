package io.herald.datapath.pods;

import io.herald.datapath.pods.ledger.Detour;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.script.SampleRules.Sample;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.AddressSet;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Everything that {@link PodRules} and {@link SilentPodDetector} need from the node's kernel,
 * including its clock. Each nftables table is used by one thread. The other methods are
 * thread-safe.
 */
public interface PodKernel extends SynSender {

  /**
   * How long the detours and the holds keep working after their last renewal. The time is short,
   * because they contain pod addresses, which nothing updates without a speaker.
   */
  Duration LEASE = Duration.ofSeconds(20);

  /** Returns the time in nanoseconds, like {@link System#nanoTime}. */
  long now();

  /**
   * Loads or renews the rules that skip pods, and returns whether they were replaced. An empty list
   * deletes them.
   */
  boolean loadDetours(List<Detour> detours) throws IOException, InterruptedException;

  /** Loads or renews the rules that drop the packets of unknown connections to these ports. */
  void loadHolds(Set<HeldPort> ports) throws IOException, InterruptedException;

  /** Loads or renews the rules that record some of the SYNs that arrive on these interfaces. */
  void loadSampling(AddressSet addresses, List<Link> links)
      throws IOException, InterruptedException;

  /**
   * Returns the recorded SYNs that were sent on to a pod, each with its record's remaining time.
   */
  Map<Sample, Duration> samples() throws IOException;

  /** Returns the SYNs that were recorded as they arrived. */
  Set<TcpConnection> arrivals() throws IOException;

  /** Returns whether a packet from the middle of a connection creates a conntrack entry. */
  boolean tracksWithoutSyn();

  /** Returns the conntrack entries of those connections that have one. */
  Map<TcpConnection, Flow> find(Collection<TcpConnection> connections) throws IOException;

  /** Deletes the conntrack entries of these connections. */
  void delete(Collection<TcpConnection> connections) throws IOException;

  /**
   * Reads the conntrack entries of some pods, or all entries if the set is empty. It deletes the
   * matching ones, and returns their number. This can take seconds.
   */
  int sweep(Set<IpAddress> pods, Predicate<Flow> unwanted) throws IOException;
}
