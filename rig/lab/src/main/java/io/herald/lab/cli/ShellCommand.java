package io.herald.lab.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code bin/lab shell HOST}. */
@Command(
    name = "shell",
    mixinStandardHelpOptions = true,
    description = "Opens a shell on a node or the client, or runs one command there.")
public final class ShellCommand implements Callable<Integer> {
  @Mixin private RunningLab lab = new RunningLab();

  @Parameters(index = "0", paramLabel = "NODE|client", description = "where")
  private String host = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "what to run, after '--' if it has options; default: $SHELL")
  private List<String> command = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    var words = ControlServer.JSON.readValue(lab.order("inside", host), String[].class);
    var line = new ArrayList<>(List.of(words));
    line.addAll(command.isEmpty() ? List.of(System.getenv().getOrDefault("SHELL", "sh")) : command);
    var builder = new ProcessBuilder(line).inheritIO();
    builder.environment().put("PS1", "[" + host + "] \\w# ");
    return builder.start().waitFor();
  }
}
