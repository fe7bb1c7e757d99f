package io.herald.commands;

import io.herald.commands.operator.Survey;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code herald token}: the token for programs that ask the speakers directly. */
@Command(
    name = "token",
    description = {
      "Prints the token for requests to a speaker's management port. The header Herald-Token has to"
          + " carry it to read more than probes and metrics. It changes with the speakers' key.",
      "",
      "You need the Role herald-viewer, or the permission to get the speakers' own Secret."
    },
    exitCodeList = {
      "0:printed",
      "2:wrong command line, no answer from the cluster, or there is no key",
      Subcommand.FAULT
    })
final class TokenCommand extends OperatorCommand {

  @Override
  int run(Survey survey, Progress progress) throws IOException {
    say(survey.token());
    return FINE;
  }
}
