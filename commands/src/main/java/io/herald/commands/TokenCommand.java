package io.herald.commands;

import io.herald.commands.operator.HeraldClient;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code herald token}: prints the token for direct requests to the speakers. */
@Command(
    name = "token",
    description = {
      "Prints the token for requests to a speaker's management port. Send it in the header Herald-Token to read anything other than probes and metrics. It changes with the speakers' key.",
      "",
      "You need the Role herald-viewer, or the permission to get the speakers' own Secret."
    },
    exitCodeList = {
      "0:printed",
      "2:invalid arguments, no answer from the cluster, or there is no key",
      Subcommand.INTERNAL_ERROR
    })
final class TokenCommand extends OperatorCommand {

  @Override
  int run(HeraldClient client, ProgressLine progress) throws IOException {
    printLine(client.token());
    return SUCCESS;
  }
}
