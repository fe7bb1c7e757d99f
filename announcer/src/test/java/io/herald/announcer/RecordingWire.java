package io.herald.announcer;

import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.AddressWire;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A wire of one node that records the order of its actions in a list shared by all nodes. */
final class RecordingWire implements AddressWire {

  /** The actions of all nodes in order, such as {@code "a announce 10.0.0.1"}. */
  private final List<String> timeline;

  private final String node;
  private final Map<IpAddress, AnnouncedAddress> announced = new ConcurrentHashMap<>();
  private final Map<IpAddress, MacAddress> otherHosts = new ConcurrentHashMap<>();
  final List<ProbePlan> probes = new CopyOnWriteArrayList<>();
  private Set<IpAddress> newClientAddresses = Set.of();

  RecordingWire(String node, List<String> timeline) {
    this.node = node;
    this.timeline = timeline;
  }

  static List<String> newTimeline() {
    return new CopyOnWriteArrayList<>();
  }

  void putOtherHost(IpAddress address, MacAddress mac) {
    otherHosts.put(address, mac);
  }

  Set<IpAddress> answered() {
    return Set.copyOf(announced.keySet());
  }

  @Override
  public Map<IpAddress, AnnouncedAddress> announced() {
    return announced;
  }

  @Override
  public void announce(AnnouncedAddress next) {
    announced.put(next.address(), next);
    timeline.add(node + " announce " + next.address());
  }

  @Override
  public void reannounce(IpAddress address) {
    timeline.add(node + " announce again " + address);
  }

  @Override
  public void stopAnnouncing(IpAddress address) {
    announced.computeIfPresent(address, (key, own) -> own.withAnnouncementsStopped());
    timeline.add(node + " stop announcing " + address);
  }

  @Override
  public void withdraw(IpAddress address) {
    announced.remove(address);
    timeline.add(node + " withdraw " + address);
  }

  @Override
  public boolean canStandIn() {
    return true;
  }

  @Override
  public void standIn(Collection<StandInTarget> absentees) {
    absentees.forEach(
        absent ->
            timeline.add(
                node + " stands in for " + absent.node() + ": " + absent.addresses().keySet()));
  }

  @Override
  public void answerNewClients(Map<IpAddress, LinkSelection> addresses) {
    if (!addresses.keySet().equals(newClientAddresses)) {
      newClientAddresses = Set.copyOf(addresses.keySet());
      timeline.add(node + " answers new clients of " + newClientAddresses);
    }
  }

  @Override
  public CompletionStage<ProbeResult> probe(
      IpAddress address, LinkSelection links, ProbePlan plan) {
    timeline.add(node + " probe " + address);
    probes.add(plan);
    MacAddress mac = otherHosts.get(address);
    return CompletableFuture.completedFuture(
        mac == null
            ? new ProbeResult.Free(address)
            : new ProbeResult.Held(address, mac, "eth0", false, HolderEvidence.ANSWER));
  }
}
