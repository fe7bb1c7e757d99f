package io.herald.datapath.pods;

import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.ConntrackSettings;
import io.herald.datapath.kernel.LeasedTable;
import io.herald.datapath.kernel.NfTables;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.pods.ledger.Detour;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.script.DetourRules;
import io.herald.datapath.pods.script.HoldRules;
import io.herald.datapath.pods.script.SampleRules;
import io.herald.datapath.pods.script.SampleRules.Sample;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.AddressSet;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The real kernel, which is reached through {@code nft}, netlink and raw sockets. */
public class LinuxPodKernel implements PodKernel {

  private static final Duration SAMPLING_LEASE = Duration.ofMinutes(10);

  /** The content of the table that records SYNs, with the inputs from which it was generated. */
  private record Sampling(AddressSet addresses, List<Link> links, TableContent content) {}

  private final SynSender sender;
  private final LeasedTable detourTable;
  private final LeasedTable holdTable;
  private final LeasedTable sampleTable;
  private Sampling sampling = new Sampling(AddressSet.EMPTY, List.of(), TableContent.NONE);

  public LinuxPodKernel(Nft nft, SynSender sender) {
    this.sender = sender;
    detourTable = new LeasedTable(nft, DetourRules.TABLE, LEASE);
    holdTable = new LeasedTable(nft, HoldRules.TABLE, LEASE);
    sampleTable = new LeasedTable(nft, SampleRules.TABLE, SAMPLING_LEASE);
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public boolean loadDetours(List<Detour> detours) throws IOException, InterruptedException {
    return detourTable.sync(DetourRules.script(detours), now());
  }

  @Override
  public void loadHolds(Set<HeldPort> ports) throws IOException, InterruptedException {
    holdTable.sync(HoldRules.script(ports), now());
  }

  @Override
  public void loadSampling(AddressSet addresses, List<Link> links)
      throws IOException, InterruptedException {
    if (!addresses.equals(sampling.addresses()) || !links.equals(sampling.links())) {
      sampling = new Sampling(addresses, links, SampleRules.content(addresses, links));
    }
    sampleTable.sync(sampling.content(), now());
  }

  private List<IpFamily> sampledFamilies() {
    return sampling.content().isEmpty() ? List.of() : List.of(IpFamily.values());
  }

  @Override
  public Map<Sample, Duration> samples() throws IOException {
    Map<Sample, Duration> remaining = new HashMap<>();
    for (IpFamily family : sampledFamilies()) {
      remaining.putAll(
          NfTables.expiring(
              SampleRules.TABLE,
              SampleRules.set(family),
              key -> new Sample(NfTables.interfaceIndex(key), NfTables.connection(key, family))));
    }
    return remaining;
  }

  @Override
  public Set<TcpConnection> arrivals() throws IOException {
    Set<TcpConnection> recorded = new HashSet<>();
    for (IpFamily family : sampledFamilies()) {
      recorded.addAll(
          NfTables.expiring(
                  SampleRules.TABLE,
                  SampleRules.arrivals(family),
                  key -> NfTables.connection(key, family))
              .keySet());
    }
    return recorded;
  }

  @Override
  public Optional<TcpConnection> send(IpAddress pod, int port, boolean bareAck) {
    return sender.send(pod, port, bareAck);
  }

  @Override
  public boolean tracksWithoutSyn() {
    return ConntrackSettings.current().tracksWithoutSyn();
  }

  @Override
  public Map<TcpConnection, Flow> find(Collection<TcpConnection> connections) throws IOException {
    return Conntrack.find(connections);
  }

  @Override
  public void delete(Collection<TcpConnection> connections) throws IOException {
    Conntrack.delete(connections);
  }

  @Override
  public int sweep(Set<IpAddress> pods, Predicate<Flow> unwanted) throws IOException {
    return Conntrack.delete(pods, unwanted);
  }
}
