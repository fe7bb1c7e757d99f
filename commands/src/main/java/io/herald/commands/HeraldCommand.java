package io.herald.commands;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.commands.addresses.AddressesCommand;
import io.herald.commands.bundle.BundleCommand;
import io.herald.commands.check.CheckCommand;
import io.herald.commands.check.ConvertCommand;
import io.herald.commands.check.PlanCommand;
import io.herald.commands.cli.Terminal;
import io.herald.commands.cli.Version;
import io.herald.commands.client.TokenCommand;
import io.herald.commands.doctor.DoctorCommand;
import io.herald.commands.explain.ExplainCommand;
import io.herald.commands.install.InstallCommand;
import io.herald.commands.install.UninstallCommand;
import io.herald.commands.migration.PortTestCommand;
import io.herald.commands.migration.PreflightCommand;
import io.herald.commands.move.DrainCommand;
import io.herald.commands.move.MoveCommand;
import io.herald.commands.move.RebalanceCommand;
import io.herald.commands.status.StatusCommand;
import io.herald.commands.ui.UiCommand;
import io.herald.commands.undo.UndoCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The root command {@code herald}, which registers the subcommands. Without a subcommand, it prints
 * its usage.
 */
@Command(
    name = "herald",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "A load balancer for bare-metal Kubernetes.",
    subcommands = {SpeakerCommand.class},
    footer = {
      "",
      "Exit status:",
      "   0  success",
      "   1  problems or changes were found, or the command could not finish",
      "   2  invalid arguments, unreadable or invalid input, or no answer from the cluster",
      "  69  the speaker lacks a port, a capability or an interface",
      "  70  internal error",
      "  78  the speaker's settings are invalid"
    })
public final class HeraldCommand implements Callable<Integer> {
  /**
   * The system property that overrides the program's name in help texts and hints, for example with
   * "kubectl herald".
   */
  static final String NAME = "herald.command";

  @Spec private CommandSpec spec;

  HeraldCommand() {}

  /** Returns the picocli parser with all subcommands. */
  public static CommandLine commandLine() {
    return speakerOnly()
        .addSubcommand(new InstallCommand())
        .addSubcommand(new UninstallCommand())
        .addSubcommand(new StatusCommand())
        .addSubcommand(new AddressesCommand())
        .addSubcommand(new ExplainCommand())
        .addSubcommand(new UiCommand())
        .addSubcommand(new DoctorCommand())
        .addSubcommand(new DrainCommand())
        .addSubcommand(new MoveCommand())
        .addSubcommand(new RebalanceCommand())
        .addSubcommand(new BundleCommand())
        .addSubcommand(new UndoCommand())
        .addSubcommand(new TokenCommand())
        .addSubcommand(new SettingsCommand())
        .addSubcommand(new ConvertCommand())
        .addSubcommand(new CheckCommand())
        .addSubcommand(new PlanCommand())
        .addSubcommand(new PreflightCommand())
        .addSubcommand(new PortTestCommand())
        .addSubcommand(new CompleteCommand())
        .setCommandName(System.getProperty(NAME, "herald"))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(Terminal.writer(System.out))
        .setErr(Terminal.writer(System.err))
        .setUsageHelpAutoWidth(true);
  }

  /**
   * Returns the picocli parser for these arguments. If they start with {@code speaker}, the parser
   * has only that subcommand, so that a speaker does not load the classes of the others.
   */
  public static CommandLine commandLine(String... arguments) {
    boolean speaker = arguments.length > 0 && arguments[0].equals("speaker");
    return speaker ? speakerOnly().setUsageHelpAutoWidth(true) : commandLine();
  }

  private static CommandLine speakerOnly() {
    // Exit with 70 after an unexpected exception. Picocli's default is 1, which Herald uses to say
    // that a command has found problems.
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
