package io.herald.speaker.simulation.week;

import io.herald.model.net.IpAddress;
import io.herald.speaker.simulation.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The nodes, applications and clients of one run. The seed decides the configuration. */
final class Cluster extends VirtualTime {
  static final int MAX_NODES = 3;

  /** The possible maximum delays in milliseconds. Each kind of channel gets one at random. */
  private static final List<Integer> LAGS = List.of(20, 20, 200, 2000);

  final boolean nodeRules = !oneIn(3);

  /** Whether Cilium replaces kube-proxy, so that only the eBPF program keeps connections. */
  final boolean cilium = oneIn(4);

  final boolean program = cilium && nodeRules && oneIn(2);

  final int sliceLag = any(LAGS);
  final int watchLag = any(LAGS);
  final int proxyLag = any(LAGS);
  final int gossipLag = any(LAGS);

  final List<Host> hosts = new ArrayList<>();
  final List<LoadBalancer> services = new ArrayList<>();
  final List<Deployment> deployments = new ArrayList<>();
  final Lan lan = new Lan(this);
  final Clients clients = new Clients(this);
  final Election election = new Election(this);
  private int names;
  private int addresses;

  Cluster(long seed) {
    // Scramble the seed, because Random's first numbers are alike for consecutive seeds.
    super(new SplittableRandom(seed).nextLong());
  }

  /**
   * Returns the longest time from a pod's change until a node acts on the resulting plan. This
   * includes the allocator's polling of a kube-proxy.
   */
  long reactionTime() {
    return (sliceLag + watchLag + proxyLag + gossipLag) * MS + 2 * Allocator.PROXY_POLL_INTERVAL;
  }

  boolean keepsTcp() {
    return program || (nodeRules && !cilium);
  }

  @Override
  protected void afterEvent() {
    clients.look();
  }

  Host addHost() {
    Host host = new Host(this, hosts.size());
    hosts.add(host);
    host.publish();
    return host;
  }

  List<Host> speakers() {
    return hosts.stream().filter(host -> host.speakerRuns).toList();
  }

  List<LoadBalancer> servicesAt(IpAddress address) {
    return services.stream().filter(service -> service.address.equals(address)).toList();
  }

  IpAddress freeAddress() {
    return IpAddress.parse("192.168.1." + (100 + addresses++));
  }

  int nextNumber() {
    return ++names;
  }

  long millis(int min, int max) {
    return (min + random.nextInt(max - min + 1)) * MS;
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return "%s, node rules %s, lags in ms: slices %d, watches %d, kube-proxies %d, gossip %d"
        .formatted(
            cilium ? "Cilium" + (program ? " with the eBPF program" : "") : "kube-proxy",
            nodeRules ? "on" : "off",
            sliceLag,
            watchLag,
            proxyLag,
            gossipLag);
  }
}
