package io.herald.commands;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.commands.bundle.BundleCommand;
import io.herald.commands.check.CheckCommand;
import io.herald.commands.check.ConvertCommand;
import io.herald.commands.check.PlanCommand;
import io.herald.commands.cli.Terminal;
import io.herald.commands.cli.Version;
import io.herald.commands.client.TokenCommand;
import io.herald.commands.doctor.DoctorCommand;
import io.herald.commands.explain.ExplainCommand;
import io.herald.commands.move.DrainCommand;
import io.herald.commands.move.MoveCommand;
import io.herald.commands.move.RebalanceCommand;
import io.herald.commands.status.StatusCommand;
import io.herald.commands.ui.UiCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The root command. Without a subcommand it prints its usage. */
@Command(
    name = "herald",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "A load balancer for bare-metal Kubernetes.",
    subcommands = {SpeakerCommand.class},
    footer = {
      "",
      "Exit status: 0 success, 1 problems or changes found, or not completed, 2 invalid arguments, no answer, or input that is unreadable or (plan) invalid, 69 a port, capability or"
          + " interface is missing, 70 internal error, 78 invalid settings."
    })
public final class HeraldCommand implements Callable<Integer> {
  /** The system property that overrides the program's name. */
  private static final String NAME = "herald.command";

  @Spec private CommandSpec spec;

  HeraldCommand() {}

  /** Returns the command line with all subcommands. */
  public static CommandLine commandLine() {
    return speakerOnly()
        .addSubcommand(new StatusCommand())
        .addSubcommand(new ExplainCommand())
        .addSubcommand(new UiCommand())
        .addSubcommand(new DoctorCommand())
        .addSubcommand(new DrainCommand())
        .addSubcommand(new MoveCommand())
        .addSubcommand(new RebalanceCommand())
        .addSubcommand(new BundleCommand())
        .addSubcommand(new TokenCommand())
        .addSubcommand(new SettingsCommand())
        .addSubcommand(new ConvertCommand())
        .addSubcommand(new CheckCommand())
        .addSubcommand(new PlanCommand())
        .addSubcommand(new CompleteCommand())
        .setCommandName(System.getProperty(NAME, "herald"))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(Terminal.writer(System.out))
        .setErr(Terminal.writer(System.err))
        .setUsageHelpAutoWidth(true);
  }

  /** Returns the command line for these arguments. A speaker does not load the other commands. */
  public static CommandLine commandLine(String... arguments) {
    boolean speaker = arguments.length > 0 && arguments[0].equals("speaker");
    return speaker ? speakerOnly().setUsageHelpAutoWidth(true) : commandLine();
  }

  private static CommandLine speakerOnly() {
    // Without a handler, a crash would exit with 1, which means that problems were found.
    return new CommandLine(new HeraldCommand())
        .setExecutionExceptionHandler(HeraldCommand::onFault);
  }

  private static int onFault(Exception fault, CommandLine command, ParseResult result) {
    StringWriter trace = new StringWriter();
    fault.printStackTrace(new PrintWriter(trace, true));
    command.getErr().print(Terminal.lines(trace.toString()));
    command.getErr().flush();
    return ExitCode.SOFTWARE.status();
  }

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return spec.exitCodeOnInvalidInput();
  }
}
