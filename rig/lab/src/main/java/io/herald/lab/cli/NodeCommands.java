package io.herald.lab.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands that perform one action on one node. */
public final class NodeCommands {
  private NodeCommands() {}

  /** The base class of these subcommands. */
  public abstract static class OnNode implements Callable<Integer> {
    @Mixin private RunningLab lab = new RunningLab();

    @Parameters(
        arity = "1..*",
        paramLabel = "NODE",
        description = "the node's name, as k8s-node; several at once")
    private List<String> nodes = List.of();

    /** The command to send. */
    protected abstract String order();

    @Override
    public Integer call() {
      nodes.forEach(node -> System.out.println(lab.order(order(), node)));
      return 0;
    }
  }

  /** Powers the node off. */
  @Command(
      name = "power-off",
      mixinStandardHelpOptions = true,
      description = "Cuts a node's power: link down and every process killed, at once.")
  public static final class PowerOff extends OnNode {
    @Override
    protected String order() {
      return "power-off";
    }
  }

  /** Powers the node on. */
  @Command(
      name = "power-on",
      mixinStandardHelpOptions = true,
      description = "Powers a node on: its network, pods and speaker come back.")
  public static final class PowerOn extends OnNode {
    @Override
    protected String order() {
      return "power-on";
    }
  }

  /** Disconnects the node's link. */
  @Command(
      name = "cut",
      mixinStandardHelpOptions = true,
      description = "Pulls the cable of a node (or of client); its processes live on.")
  public static final class Cut extends OnNode {
    @Option(
        names = "--silent",
        description = "lose the frames behind the cable, so that the node keeps its carrier")
    private boolean silent;

    @Override
    protected String order() {
      return silent ? "cut-silently" : "cut";
    }
  }

  /** Blocks the traffic between the node's speaker and the other speakers. */
  @Command(
      name = "cut-speakers",
      mixinStandardHelpOptions = true,
      description =
          "Loses what a node's speaker and the others tell each other, and nothing else; replaces an"
              + " earlier one.")
  public static final class CutSpeakers extends OnNode {
    @Override
    protected String order() {
      return "cut-speakers";
    }
  }

  /** Restores the node's link. */
  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = "Ends a cut of any kind.")
  public static final class Restore extends OnNode {
    @Override
    protected String order() {
      return "restore";
    }
  }

  /** Sends SIGSTOP to the node's processes. */
  @Command(
      name = "pause",
      mixinStandardHelpOptions = true,
      description = "Stops a node's processes with SIGSTOP; its kernel goes on.")
  public static final class Pause extends OnNode {
    @Override
    protected String order() {
      return "pause";
    }
  }

  /** Sends SIGSTOP to the speaker. */
  @Command(
      name = "pause-speaker",
      mixinStandardHelpOptions = true,
      description = "Stops a node's speaker with SIGSTOP, until 'continue'.")
  public static final class PauseSpeaker extends OnNode {
    @Override
    protected String order() {
      return "pause-speaker";
    }
  }

  /** Sends SIGCONT to the node's processes. */
  @Command(
      name = "continue",
      mixinStandardHelpOptions = true,
      description = "Lets a paused node's processes continue.")
  public static final class Continue extends OnNode {
    @Override
    protected String order() {
      return "continue";
    }
  }

  /** Sends SIGKILL to the speaker. */
  @Command(
      name = "kill-speaker",
      mixinStandardHelpOptions = true,
      description = "Kills a node's speaker with SIGKILL; the node lives on.")
  public static final class KillSpeaker extends OnNode {
    @Override
    protected String order() {
      return "kill-speaker";
    }
  }

  /** Starts the speaker. */
  @Command(
      name = "start-speaker",
      mixinStandardHelpOptions = true,
      description = "Starts a node's speaker, unless it runs.")
  public static final class StartSpeaker extends OnNode {
    @Override
    protected String order() {
      return "start-speaker";
    }
  }
}
