package io.herald.commands.ui;

import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.report.FixAdvice;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code herald ui}: serves the speakers' status page on localhost. */
@Command(
    name = "ui",
    description = {
      "Shows the cluster in a browser, live: nodes, addresses with their owners and standbys,"
          + " pools, recent moves, and what is wrong.",
      "",
      "It serves the page on this machine's loopback interface until you press Ctrl-C. It asks the"
          + " speakers through the API server, so you need the permission to get pods/proxy."
    },
    exitCodeList = {
      "0:stopped by the user",
      "2:invalid arguments, the port is in use, or no answer from the cluster",
      Subcommand.INTERNAL_ERROR
    })
public final class UiCommand extends ClusterSubcommand {

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "8580",
      description = "Port of the page; 0 selects a free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    try (PageServer server =
        PageServer.open(port, new AdvisedPages(client::page, FixAdvice.read(client)))) {
      server.load();
      printLine(server.url() + " shows the cluster. Press Ctrl-C to stop.");
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return SUCCESS;
  }
}
