package io.herald.commands.install;

import io.herald.model.state.NodeProblems;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the last lines of a successful installation. It does no I/O. */
final class InstallSummary {

  private InstallSummary() {}

  /**
   * Returns a line that says whether connections survive when an address moves. It promises that
   * only if every speaker reports that its node rules are loaded.
   *
   * @param ciliumForwards whether Cilium's settings say that it replaces kube-proxy
   */
  static String nodeRules(InstallFeatures features, Speakers speakers, boolean ciliumForwards) {
    if (features.rules() == InstallFeatures.Rules.OFF) {
      return "the node rules are off, so every move of an address cuts its connections, even if its node was only briefly"
          + " unreachable; --node-rules turns them on, and gives the speakers NET_ADMIN";
    }
    Optional<SpeakerView> failing =
        speakers.answering().stream()
            .filter(view -> NodeProblems.isFault(view.document().rings().problem()))
            .findFirst();
    if (failing.isPresent()) {
      return "warning: connections will not survive when an address moves, because the node rules do not work on %s: %s"
          .formatted(failing.get().node(), failing.get().document().rings().problem());
    }
    Optional<String> limit =
        speakers.answering().stream()
            .map(view -> view.document().rings().problem())
            .filter(reason -> !reason.isEmpty())
            .findFirst();
    if (limit.isPresent()) {
      return "the node rules are on, but cannot keep connections when an address moves, because "
          + limit.get();
    }
    if (ciliumForwards || features.ebpf()) {
      // A speaker that has just started may not know yet whether it can run the eBPF program.
      return "the node rules are on; kubectl herald doctor tells you if connections would not survive a move";
    }
    boolean confirmed =
        !speakers.all().isEmpty()
            && speakers.all().stream().allMatch(view -> view.document().rings().enabled());
    return "the node rules are on"
        + (confirmed
            ? ": speakers have NET_ADMIN, and keep TCP connections when an address moves"
            : ", but not every speaker has confirmed that they are loaded; kubectl herald doctor checks that")
        + "; --no-node-rules turns them off";
  }

  /** Returns a line that names the privileges for the eBPF program, if the speakers have them. */
  static Optional<String> ebpf(InstallFeatures features) {
    return features.ebpf()
        ? Optional.of(
            "speakers have the capabilities NET_ADMIN and BPF, and the nodes' /sys/fs/bpf, so that they can load the eBPF program"
                + " that keeps connections with Cilium and on Talos (docs/security.md#permissions); --no-node-rules takes these away")
        : Optional.empty();
  }

  /** Returns the lines that say what works now, and what to try next. */
  static List<String> result(InstallOptions options, InstallFeatures features, ClusterFacts facts) {
    List<String> lines = new ArrayList<>();
    if (features.frr() != InstallFeatures.Frr.NOWHERE) {
      lines.add("Herald announces to the routers that BGPPeers name: see docs/bgp.md");
    }
    if (facts.nodes().isEmpty()) {
      lines.add("Herald is installed, and starts when the cluster has a node");
    } else if (!options.wantsPool() && !facts.hasAddresses()) {
      lines.add(
          "Herald is ready, but has no addresses: run this command again with a range or --dhcp, or see docs/pools.md");
    } else {
      lines.add(
          "Herald is ready: Services of type LoadBalancer get an address"
              + (options.dhcp ? " if a DHCP server answers" : ""));
    }
    lines.add("Next, run: kubectl herald doctor");
    return lines;
  }
}
