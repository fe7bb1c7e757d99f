package io.herald.lab.bench.peers;

import io.herald.lab.Lab;
import io.herald.lab.bench.Stage;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A lab of three nodes with all contenders on each of them. Every contender's address routes to the
 * same pod through the same kube-proxy, so the only difference is which program answers for it. Not
 * thread-safe.
 */
final class ComparisonLab {
  private final Stage stage;
  private final Lab lab;
  private final Herald herald;
  private final List<Contender> contenders;

  /** Adds the other programs to a stage of three nodes. */
  ComparisonLab(Stage stage) throws IOException {
    this.stage = stage;
    lab = stage.lab();
    herald = new Herald(lab);
    var folder = Files.createDirectories(lab.folder().resolve("peers"));
    contenders =
        List.of(
            herald,
            new Keepalived(lab.nodes(), folder, 1, "10.20.90.1", 51),
            new Keepalived(lab.nodes(), folder, 0.1, "10.20.90.2", 52),
            new Serf(lab.nodes(), folder, "10.20.90.3"));
  }

  Lab lab() {
    return lab;
  }

  /** All contenders, Herald first. */
  List<Contender> contenders() {
    return contenders;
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
    stage.reset();
    var victim = stage.victimBesideAllocator();
    var owner = victim.node();
    var survivor = victim.survivor();
    var standby =
        lab.nodes().stream()
            .filter(node -> node != owner && node != survivor)
            .findFirst()
            .orElseThrow();
    herald.use(victim.addresses().get(0));
    for (var contender : contenders) {
      contender.begin(owner, standby);
      if (contender != herald) {
        stage.workload().externalService(serviceOf(contender), contender.address(), survivor);
      }
    }
    Lab.poll(
        "every address on " + owner,
        Stage.WAIT_TIMEOUT,
        () ->
            Optional.of(lab.announcers(addresses()))
                .filter(all -> all.size() == contenders.size())
                .filter(all -> Set.copyOf(all.values()).equals(Set.of(owner))));
    lab.clientHost().namespace().ip("neigh flush dev eth0");
    addresses().forEach(address -> stage.awaitServedBy(survivor, address));
    return owner;
  }

  private static String serviceOf(Contender contender) {
    return "peer-" + contender.address().replace('.', '-');
  }

  /** Waits for Herald's cluster. The other programs are restarted before each run. */
  void awaitCluster() {
    stage.awaitCluster(Stage.WAIT_TIMEOUT);
  }
}
