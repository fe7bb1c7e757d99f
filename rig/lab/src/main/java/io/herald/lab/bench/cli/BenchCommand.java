package io.herald.lab.bench.cli;

import io.herald.lab.bench.Autogrouping;
import io.herald.lab.bench.classes.ClassListCommand;
import io.herald.lab.bench.cluster.ClusterBenchCommand;
import io.herald.lab.bench.failover.FailoverCommand;
import io.herald.lab.bench.peers.PeersCommand;
import io.herald.lab.bench.speakers.SpeakersCommand;
import io.herald.lab.network.LabException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code bin/bench}. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    subcommands = {
      FailoverCommand.class,
      SpeakersCommand.class,
      PeersCommand.class,
      ClusterBenchCommand.class,
      ClassListCommand.class
    },
    description = {
      "Measures Herald in the lab, on real processes and real frames, and with 'cluster' the load"
          + " balancer of any cluster.",
      "",
      "Each benchmark prints a page and leaves it as target/bench/NAME.md, with every figure in"
          + " NAME.json. Run one at a time on a machine that does nothing else: the reports carry"
          + " the load average, and figures from a busy machine say little.",
      "",
      "Exit status 0 when measured, whether or not the targets were met; 1 when it could not be"
          + " measured."
    },
    footer = {
      "",
      "On a real Kubernetes:",
      "  comparison     Herald's column of the comparison with MetalLB",
      "  updates        what connections notice when speakers update, crash or hang",
      "  node-failures  what clients lose when a node fails halfway; false alarms",
      "  control-plane  what clients lose when a control plane node loses power",
      "  scale          what a change costs among thousands of Services",
      "  spread         what herald.io/spread changes for clients",
      "  trouble        chance makes trouble for a night; users must still be served"
    })
public final class BenchCommand {
  public static void main(String[] arguments) {
    var line = new CommandLine(new BenchCommand());
    line.setExecutionExceptionHandler(
        (e, command, result) -> {
          if (e instanceof LabException) {
            System.err.println("FAILED: " + e.getMessage());
          } else {
            e.printStackTrace();
          }
          return 1;
        });
    Autogrouping.offWhileRunning();
    System.exit(line.execute(arguments));
  }
}
