package io.herald.lab.cli;

import io.herald.lab.network.LabException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands that {@link FaultOrders} executes. */
public final class FaultCommands {
  private FaultCommands() {}

  /** The base class of these subcommands. The node names follow the first parameter. */
  abstract static class OnNodes implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "NODE",
        description = "the node's name, as k8s-node; several at once")
    private List<String> nodes = List.of();

    void order(String order, String what) {
      var words = new ArrayList<>(List.of(order, what));
      words.addAll(nodes);
      System.out.println(lab.order(words.toArray(String[]::new)));
    }
  }

  /** Injects a fault. */
  @Command(
      name = "fault",
      mixinStandardHelpOptions = true,
      description = "Makes a node fail halfway, or only look as if it had, until 'repair'.",
      footer = {
        "",
        "The node cannot serve its addresses:",
        "  stopped            all processes killed and rules removed (k3s-killall.sh)",
        "  hung               all processes frozen, pods included",
        "  no-rules           kube-proxy frozen, and its rules removed",
        "  dead-port          the LAN port keeps its carrier but passes nothing",
        "  cluster-unplugged  eth1 loses its carrier; needs --cluster-network",
        "",
        "No address should move:",
        "  no-agents          kubelet and kube-proxy gone while containers run",
        "  firewall           drops the other nodes' probes of Service addresses",
        "  strict-firewall    the same, and their probes of kubelet and kube-proxy",
        "  deaf-pods          the pods stay ready but answer no new connection",
        "  broken-tunnel      the LAN port passes no packet from or to a pod",
        "  output-filter      a firewall drops TCP output to ports 7, 80 and 8080",
        "  saturated          the LAN link has 20 Mbit/s, and TCP streams fill it",
        "",
        "The speaker is short of CPU time:",
        "  speaker-pauses     SIGSTOP for 200 ms in every 350"
      })
  public static final class Inject extends OnNodes {
    @Parameters(index = "0", paramLabel = "FAULT", description = "see below")
    private String fault = "";

    @Option(names = "--seconds", description = "wait this long, then repair it")
    private @Nullable Integer seconds;

    @Override
    public Integer call() throws InterruptedException {
      if (seconds != null && seconds < 1) {
        throw new LabException("--seconds: at least 1");
      }
      order("fault", fault);
      if (seconds != null) {
        TimeUnit.SECONDS.sleep(seconds);
        order("repair", fault);
      }
      return 0;
    }
  }

  /** Undoes a fault. */
  @Command(name = "repair", mixinStandardHelpOptions = true, description = "Undoes a 'fault'.")
  public static final class Repair extends OnNodes {
    @Parameters(index = "0", paramLabel = "FAULT", description = "as given to 'fault'")
    private String fault = "";

    @Override
    public Integer call() {
      order("repair", fault);
      return 0;
    }
  }

  /** Resets a node, which repairs all of its faults. */
  @Command(
      name = "reset",
      mixinStandardHelpOptions = true,
      description =
          "Powers a node off and on, which repairs every 'fault' of it. No FIN or RST leaves it.")
  public static final class Reset implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(
        arity = "1..*",
        paramLabel = "NODE",
        description = "the node's name, as k8s-node; several at once")
    private List<String> nodes = List.of();

    @Override
    public Integer call() {
      var words = new ArrayList<>(List.of("reset"));
      words.addAll(nodes);
      System.out.println(lab.order(words.toArray(String[]::new)));
      return 0;
    }
  }

  /** Restarts a Kubernetes component. */
  @Command(
      name = "restart",
      mixinStandardHelpOptions = true,
      description = "Kills one of Kubernetes' programs on a node; it starts again.")
  public static final class Restart extends OnNodes {
    @Parameters(
        index = "0",
        paramLabel = "PROGRAM",
        description = "kubelet, kube-proxy, or on the real cluster containerd or cilium-agent")
    private String program = "";

    @Override
    public Integer call() {
      order("restart", program);
      return 0;
    }
  }
}
