package io.herald.commands.client;

import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code herald token}: prints the token for direct requests to the speakers. */
@Command(
    name = "token",
    description = {
      "Prints the token for requests to a speaker's management port. Send it in the header Herald-Token, or as a bearer token, to read anything other than probes and the public metrics. The token changes when the speakers' key does.",
      "",
      "You need the Role herald-viewer, or the permission to get the Secret with the speakers' key."
    },
    exitCodeList = {
      "0:printed",
      "2:invalid arguments, no answer from the cluster, or the speakers have no key",
      Subcommand.INTERNAL_ERROR
    })
public final class TokenCommand extends ClusterSubcommand {

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    printLine(client.token());
    return SUCCESS;
  }
}
