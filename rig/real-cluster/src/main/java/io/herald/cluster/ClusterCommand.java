package io.herald.cluster;

import io.herald.lab.HostNames;
import io.herald.lab.cli.ApiCommand;
import io.herald.lab.cli.CleanCommand;
import io.herald.lab.cli.ControlServer;
import io.herald.lab.cli.FaultCommands;
import io.herald.lab.cli.FaultOrders;
import io.herald.lab.cli.LabCommand;
import io.herald.lab.cli.NodeCommands;
import io.herald.lab.cli.RunningLab;
import io.herald.lab.cli.ShellCommand;
import io.herald.lab.cli.StatusCommand;
import io.herald.lab.cli.UntilInterrupted;
import io.herald.lab.cli.WatchCommand;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bin/cluster}. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Brings up a real Kubernetes on this machine and leaves it running until Ctrl-C: nodes with"
          + " containerd, kubelet and kube-proxy, a control plane and a client, as network"
          + " namespaces on one bridge.",
      "",
      "Nothing is made in the machine's own network; everything is removed at the end, also after"
          + " Ctrl-C, a failure or kill -9. Several clusters can run at once."
    },
    subcommands = {
      NodeCommands.PowerOff.class,
      ClusterCommand.PowerOffLeader.class,
      NodeCommands.PowerOn.class,
      NodeCommands.Cut.class,
      NodeCommands.CutSpeakers.class,
      NodeCommands.Restore.class,
      NodeCommands.Pause.class,
      NodeCommands.PauseSpeaker.class,
      NodeCommands.Continue.class,
      NodeCommands.KillSpeaker.class,
      FaultCommands.Inject.class,
      FaultCommands.Repair.class,
      FaultCommands.Reset.class,
      FaultCommands.Restart.class,
      ClusterCommand.Stop.class,
      ClusterCommand.Start.class,
      ClusterCommand.SetCilium.class,
      ApiCommand.class,
      ClusterCommand.Writes.class,
      ClusterCommand.Load.class,
      ShellCommand.class,
      WatchCommand.class,
      StatusCommand.class,
      CleanCommand.class,
      CommandLine.HelpCommand.class
    })
public final class ClusterCommand implements Callable<Integer> {
  @Option(
      names = "--nodes",
      defaultValue = "3",
      description = "how many nodes (default: ${DEFAULT-VALUE})")
  private int nodes;

  @Option(
      names = "--proxy",
      paramLabel = "MODE",
      defaultValue = "iptables",
      description = "kube-proxy's mode: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private ProxyMode proxy = ProxyMode.iptables;

  @Option(
      names = "--network",
      paramLabel = "PLUGIN",
      description =
          "plain (the default): bridges, routes and kube-proxy; cilium: the real Cilium without"
              + " kube-proxy; cilium-dsr: the same with native routing, DSR and Maglev;"
              + " cilium-kube-proxy: Cilium beside kube-proxy. Cilium is built once, which needs Go")
  private Network network = Network.PLAIN;

  @Option(
      names = "--image",
      paramLabel = "TAR",
      description =
          "an image archive for every node, as bin/image makes it; can be repeated. Later: bin/cluster"
              + " load TAR")
  private List<Path> images = List.of();

  @Option(
      names = "--kubernetes",
      paramLabel = "VERSION",
      defaultValue = "",
      description =
          "another version than the one that is built, such as 1.30.3; micromamba installs it")
  private String kubernetes = "";

  @Option(
      names = "--cluster-network",
      description =
          "put node IPs, pod routes, the API server and the speakers on a second interface, eth1 in"
              + " 10.20.0.0/24; the client and the pools stay on the LAN")
  private boolean clusterNetwork;

  @Option(
      names = "--control-plane-on-nodes",
      description =
          "run etcd, API server, controllers and scheduler on each of the first three nodes, as k3s and Talos do")
  private boolean controlPlaneOnNodes;

  public static void main(String[] arguments) {
    System.exit(LabCommand.commandLine(new ClusterCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    var options =
        new ClusterOptions(
            nodes,
            proxy,
            images,
            kubernetes,
            clusterNetwork,
            controlPlaneOnNodes ? ClusterOptions.CONTROL_PLANE_NODES : 0,
            network);
    UntilInterrupted.run(
        () -> RealCluster.start(options),
        cluster ->
            ControlServer.start(
                cluster.folder(), new FaultOrders(cluster, new ClusterOrders(cluster))),
        cluster -> introduce(cluster, System.out));
    return 0;
  }

  private static void introduce(RealCluster cluster, PrintStream out) {
    out.println("Cluster " + cluster.id() + " is up.");
    out.println();
    for (var node : cluster.nodes()) {
      var addresses = node.host().addresses();
      out.printf("  %-12s %-15s %s%n", node.name(), addresses.ipv4(), addresses.ipv6());
    }
    var client = cluster.lan().host(HostNames.CLIENT).addresses();
    out.printf("  %-12s %-15s %s%n", "client", client.ipv4(), client.ipv6());
    var first = cluster.nodes().get(0);
    out.println();
    out.println("Use it from another terminal:");
    out.println("  export KUBECONFIG=" + cluster.controlPlane().kubeconfig());
    out.println("  bin/cluster load image/target/herald-image.tar");
    out.println("  kubectl apply -k target/manifests/base");

    out.println("  bin/cluster shell client         the client; a node likewise");
    out.println("  bin/cluster power-off " + first + "   more: bin/cluster --help");
    out.println(
        "  bin/cluster watch ADDRESS power-off " + first + "   what a Service's users lose");
    out.println("Pods can run localhost/box:1, a busybox, and nginx:1.28, which is one too.");
    out.println("Logs: " + cluster.folder().resolve("logs"));
    out.println("Ctrl-C takes it down.");
    out.flush();
  }

  @Command(
      name = "power-off-leader",
      mixinStandardHelpOptions = true,
      description =
          "As power-off, and the leading controller manager dies as well, as if it had been there."
              + " The next one begins when that one's lease has ended, 16 s later.")
  static final class PowerOffLeader extends NodeCommands.OnNode {
    @Override
    protected String order() {
      return "power-off-leader";
    }
  }

  /** A subcommand that acts on one program of one node. */
  abstract static class OnProgram implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(
        index = "0",
        paramLabel = "PROGRAM",
        description = "kubelet, containerd, kube-proxy or cilium-agent")
    private String program = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "the node's name")
    private String node = "";

    abstract String order();

    @Override
    public Integer call() {
      System.out.println(lab.order(order(), node, program));
      return 0;
    }
  }

  @Command(
      name = "stop",
      mixinStandardHelpOptions = true,
      description = "Kills a program on a node, and keeps it from starting again.")
  static final class Stop extends OnProgram {
    @Override
    String order() {
      return "stop";
    }
  }

  @Command(name = "start", mixinStandardHelpOptions = true, description = "Undoes stop.")
  static final class Start extends OnProgram {
    @Override
    String order() {
      return "start";
    }
  }

  @Command(
      name = "set-cilium",
      mixinStandardHelpOptions = true,
      description = "Changes values of Cilium's chart, and restarts its agents and its operator.")
  static final class SetCilium implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(arity = "1..*", paramLabel = "KEY=VALUE", description = "as for Helm's --set")
    private List<String> values = List.of();

    @Override
    public Integer call() {
      System.out.println(lab.order("set-cilium", String.join(",", values)));
      return 0;
    }
  }

  @Command(
      name = "writes",
      mixinStandardHelpOptions = true,
      description = "Makes writes to the API server slow, or has it refuse them.",
      footer = {
        "",
        "  writes slow 1.2    an admission webhook delays every write by 1.2 s",
        "  writes refused     a fail-closed webhook is down; kube-system is exempt",
        "  writes normal      ends both"
      })
  static final class Writes implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(index = "0", paramLabel = "slow|refused|normal", description = "see below")
    private String state = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "SECONDS",
        description = "the delay of slow writes")
    private String seconds = "";

    @Override
    public Integer call() {
      System.out.println(lab.order("writes", state, seconds));
      return 0;
    }
  }

  @Command(
      name = "load",
      mixinStandardHelpOptions = true,
      description = "Brings an image archive to every node, as 'kind load image-archive' does.")
  static final class Load implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(paramLabel = "TAR", description = "the archive")
    private Path archive = Path.of("");

    @Override
    public Integer call() {
      System.out.println(lab.order("load", archive.toAbsolutePath().toString()));
      return 0;
    }
  }
}
