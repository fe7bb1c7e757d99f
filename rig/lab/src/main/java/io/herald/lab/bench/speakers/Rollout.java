package io.herald.lab.bench.speakers;

import io.herald.lab.DaemonSetPods;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.MarkdownTable;
import io.herald.lab.bench.Workload;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Every speaker's pod is replaced, as by a rolling update of the DaemonSet.
 *
 * @param cut how many of the connections that were open all the time broke
 * @param moved how many addresses were announced by another node at some time
 * @param lost new connections without an answer within a second
 */
record Rollout(
    int speakers,
    int maxUnavailable,
    double seconds,
    long cut,
    long moved,
    int lost,
    int sent,
    long machineBusyPercent) {

  private static final String NAMESPACE = "herald-system";
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);
  private static final double REQUEST_INTERVAL_MILLIS = 50;

  static Rollout measure(SpeakerLab speakers, int maxUnavailable) {
    var lab = speakers.lab();
    var address = speakers.addresses().get(0);
    var owners = lab.awaitAnnouncers(speakers.addresses(), speakers.timeout());
    var machine = MachineTime.now();
    long start = System.nanoTime();
    var probe =
        ProbeSpec.tcp(address, Workload.TCP_PORT)
            .every(REQUEST_INTERVAL_MILLIS * speakers.clock().slowdown());
    try (var held = HeldConnections.open(lab.clientHost(), address, Workload.TCP_PORT);
        var requests = lab.client().start(probe)) {
      for (int i = 0; i < speakers.size(); i += maxUnavailable) {
        replace(speakers, lab.nodes().subList(i, Math.min(i + maxUnavailable, speakers.size())));
      }
      speakers.awaitServing();
      var seen = requests.stop();
      return new Rollout(
          speakers.size(),
          maxUnavailable,
          speakers.clock().seconds(start, System.nanoTime()),
          held.cut(),
          moved(lab, owners, start),
          seen.lost(),
          seen.sent(),
          MachineTime.now().busyPercentSince(machine));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void replace(SpeakerLab speakers, List<Node> nodes) {
    var lab = speakers.lab();
    // The finalizer keeps the pod during its grace period, which the lab's API server lacks.
    for (var node : nodes) {
      setFinalizers(lab, node, List.of("herald.io/bench"));
      lab.api().delete("v1", "Pod", NAMESPACE, podName(node));
      ProcessHandle.of(lab.speaker(node).pid()).ifPresent(ProcessHandle::destroy);
    }
    long deadline = System.nanoTime() + speakers.clock().real(GRACE_PERIOD).toNanos();
    for (var node : nodes) {
      lab.speaker(node).terminate(Duration.ofNanos(deadline - System.nanoTime()));
      setFinalizers(lab, node, List.of());
      lab.api().delete("v1", "Pod", NAMESPACE, podName(node));
      clear(node.memory());
      new DaemonSetPods().create(lab.api(), List.of(node));
      lab.speaker(node).start();
    }
    nodes.forEach(speakers::awaitReady);
  }

  private static void setFinalizers(Lab lab, Node node, List<String> finalizers) {
    var pod = lab.api().get("v1", "Pod", NAMESPACE, podName(node)).orElseThrow();
    var metadata = Json.child(pod, "metadata");
    metadata.remove("resourceVersion");
    finalizers.forEach(metadata.putArray("finalizers")::add);
    lab.api().apply(pod);
  }

  private static String podName(Node node) {
    return "speaker-" + node.name();
  }

  /** A new pod has an empty state folder. */
  private static void clear(Path folder) {
    try (var files = Files.list(folder)) {
      for (var file : files.toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long moved(Lab lab, Map<String, Node> owners, long since) {
    return lab.client().firstClaims(since).stream()
        .filter(
            claim -> {
              var owner = owners.get(claim.address());
              return owner != null && !owner.host().addresses().mac().equals(claim.mac());
            })
        .map(Claim::address)
        .distinct()
        .count();
  }

  static String table(List<Rollout> runs) {
    var table =
        new MarkdownTable(
            "speakers",
            "at a time",
            "took s",
            "connections cut",
            "addresses moved",
            "new connections lost",
            "sent",
            "machine busy %");
    runs.forEach(
        run ->
            table.row(
                run.speakers,
                run.maxUnavailable,
                run.seconds,
                run.cut,
                run.moved,
                run.lost,
                run.sent,
                run.machineBusyPercent));
    return table.toString();
  }
}
