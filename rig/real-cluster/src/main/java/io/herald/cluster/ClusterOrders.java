package io.herald.cluster;

import io.herald.lab.HostNames;
import io.herald.lab.cli.Orders;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs the subcommands of {@code bin/cluster} on a cluster. */
record ClusterOrders(RealCluster cluster) implements Orders {

  @Override
  public String carryOut(List<String> words) {
    var subject = words.size() > 1 ? words.get(1) : "";
    return switch (words.get(0)) {
      case "power-off" ->
          Orders.said(() -> cluster.node(subject).powerOff(), subject + " has no power");
      case "power-off-leader" ->
          Orders.said(
              () -> {
                var node = cluster.node(subject);
                cluster.controlPlane().replaceControllers();
                node.powerOff();
              },
              subject + " has no power, and the leading controller manager is gone");
      case "power-on" ->
          Orders.said(() -> cluster.node(subject).powerOn(), subject + " is powered");
      case "cut" -> Orders.said(() -> host(subject).unplug(), subject + "'s cable is pulled");
      case "cut-silently" ->
          Orders.said(() -> host(subject).isolate(), subject + " is cut off but keeps its carrier");
      case "cut-speakers" ->
          Orders.said(
              () -> Orders.cutSpeakers(cluster.lan(), cluster.nodes(), cluster.node(subject)),
              subject + "'s speaker and the others do not hear each other");
      case "restore" ->
          Orders.said(
              () -> {
                host(subject).plugIn();
                host(subject).join();
                cluster.lan().heal();
              },
              subject + " is connected");
      case "pause" ->
          Orders.said(() -> cluster.node(subject).pause(), subject + "'s processes are stopped");
      case "pause-speaker" ->
          Orders.said(
              () -> cluster.machine(cluster.node(subject)).pauseSpeaker(),
              subject + "'s speaker stands still");
      case "continue" ->
          Orders.said(() -> cluster.node(subject).resume(), subject + "'s processes continue");
      case "kill-speaker" ->
          Orders.said(
              () -> cluster.machine(cluster.node(subject)).killSpeaker(),
              subject + "'s speaker is killed; the kubelet starts it again");
      case "stop" ->
          Orders.said(
              () -> cluster.machine(cluster.node(subject)).stop(words.get(2)),
              subject + ": " + words.get(2) + " is stopped");
      case "start" ->
          Orders.said(
              () -> cluster.machine(cluster.node(subject)).start(words.get(2)),
              subject + ": " + words.get(2) + " starts");
      case "set-cilium" ->
          Orders.said(() -> cluster.cilium().set(subject), "Cilium runs with " + subject);
      case "api" -> api(subject);
      case "writes" -> writes(subject, words.size() > 2 ? words.get(2) : "");
      case "load" -> Orders.said(() -> cluster.load(Path.of(subject)), "every node has " + subject);
      case "status" -> status();
      case "inside" -> inside(subject);
      default -> throw new LabException("no such order: " + words);
    };
  }

  private Host host(String name) {
    return cluster.lan().host(name);
  }

  private String api(String order) {
    if (order.equals("stop")) {
      return Orders.said(cluster.controlPlane()::stop, "the API server is stopped");
    }
    return Orders.said(cluster.controlPlane()::start, "the API server starts");
  }

  private String writes(String state, String seconds) {
    var writes = cluster.writes();
    return switch (state) {
      case "slow" ->
          Orders.said(() -> writes.delay(delay(seconds)), "every write takes " + seconds + " s");
      case "refused" -> Orders.said(writes::refuse, "writes are refused");
      case "normal" -> Orders.said(writes::repair, "writes are neither slow nor refused");
      default -> throw new LabException("writes can be slow, refused or normal, not " + state);
    };
  }

  private static Duration delay(String seconds) {
    if (!seconds.matches("\\d{1,6}(\\.\\d{1,3})?")) {
      throw new LabException("give the delay in seconds, as in: writes slow 1.2");
    }
    return Duration.parse("PT" + seconds + "S");
  }

  private String status() {
    return "cluster "
        + cluster.id()
        + "\nKUBECONFIG="
        + cluster.controlPlane().kubeconfig()
        + "\n\n"
        + cluster.kubectl("get", "nodes,pods,services", "-A", "-o", "wide").output();
  }

  private String inside(String name) {
    var prefix =
        name.equals(HostNames.CLIENT) || name.equals(HostNames.API)
            ? host(name).namespace().inside(List.of())
            : cluster.machine(cluster.node(name)).inside(List.of());
    return Orders.commandLine(prefix, cluster.controlPlane().kubeconfigOn(host(name)));
  }
}
