package io.herald.lab.bench.peers;

import io.herald.lab.Expectations;
import io.herald.lab.Lab;
import io.herald.lab.bench.BenchLabs;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A lab of three nodes with all contenders on each of them. Every contender's address routes to the
 * same pod through the same kube-proxy, so the only difference is which program answers for it. Not
 * thread-safe.
 */
final class ComparisonLab implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final int NODES = 3;

  private final Lab lab;
  private final Workload workload;
  private final Herald herald;
  private final List<Contender> contenders = new ArrayList<>();

  private ComparisonLab(Lab lab) {
    this.lab = lab;
    workload = new Workload(lab);
    herald = new Herald(lab, workload);
  }

  /** Starts the lab. */
  static ComparisonLab open() {
    return BenchLabs.start(
        BenchLabs.wideLan(NODES),
        lab -> {
          var comparison = new ComparisonLab(lab);
          comparison.workload.pool("10.20.100.0-10.20.119.255");
          comparison.workload.pods(TIMEOUT);
          comparison.addContenders();
          comparison.awaitCluster();
          return comparison;
        });
  }

  private void addContenders() {
    try {
      var folder = Files.createDirectories(lab.folder().resolve("peers"));
      contenders.add(herald);
      contenders.add(new Keepalived(lab.nodes(), folder, 1, "10.20.90.1", 51));
      contenders.add(new Keepalived(lab.nodes(), folder, 0.1, "10.20.90.2", 52));
      contenders.add(new Serf(lab.nodes(), folder, "10.20.90.3"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Lab lab() {
    return lab;
  }

  /** All contenders, Herald first. */
  List<Contender> contenders() {
    return List.copyOf(contenders);
  }

  /** The current address of each contender. */
  List<String> addresses() {
    return contenders.stream().map(Contender::address).toList();
  }

  /**
   * Prepares a run: every contender's address is on the same node, and served by a pod on another.
   *
   * @return that node
   */
  Node begin() {
    var owner = herald.choose();
    var others = lab.nodes().stream().filter(node -> node != owner).toList();
    var standby = others.get(0);
    var survivor = others.get(1);
    for (var contender : contenders) {
      contender.begin(owner, standby);
      if (contender != herald) {
        workload.externalService(serviceOf(contender), contender.address(), survivor);
      }
    }
    workload.serviceOf(herald.service(), survivor);
    Lab.poll(
        "every address on " + owner,
        TIMEOUT,
        () ->
            Optional.of(lab.announcers(addresses()))
                .filter(all -> all.size() == contenders.size())
                .filter(all -> Set.copyOf(all.values()).equals(Set.of(owner))));
    lab.clientHost().namespace().ip("neigh flush dev eth0");
    addresses().forEach(address -> awaitServed(address, Workload.podName(survivor)));
    return owner;
  }

  private static String serviceOf(Contender contender) {
    return "peer-" + contender.address().replace('.', '-');
  }

  private void awaitServed(String address, String pod) {
    Lab.poll(
        address + " served by " + pod + " alone",
        TIMEOUT,
        () -> {
          var probe = lab.client().start(ProbeSpec.tcp(address, Workload.TCP_PORT).timeout(300));
          Sleep.during(Duration.ofMillis(60));
          return Optional.of(probe.stop().answeredBy().keySet()).filter(Set.of(pod)::equals);
        });
  }

  /** Waits for Herald's cluster. The other programs are restarted before each run. */
  void awaitCluster() {
    var expect = new Expectations(lab, TIMEOUT);
    expect.awaitMembers(NODES);
    expect.awaitReady();
    workload.awaitAllocator(TIMEOUT);
  }

  @Override
  public void close() {
    lab.close();
  }
}
