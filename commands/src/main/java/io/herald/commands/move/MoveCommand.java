package io.herald.commands.move;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code herald move}: moves one address to another node. */
@Command(
    name = "move",
    description = {
      "Moves an address to another node, which announces it before the old one stops.",
      "",
      "It annotates the Services that use the address with herald.io/preferred-node, waits for the move, and removes the annotation; the address then stays there. All"
          + " addresses of these Services move."
    },
    exitCodeList = {
      "0:the node announces the address",
      "1:the node may not announce the address, or did not start to in time",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class MoveCommand extends ClusterSubcommand {

  @Parameters(paramLabel = "ADDRESS", description = "The address of a Service.")
  private String address = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "NODE",
      description = "The node to move the address to.")
  private String node = "";

  @Option(
      names = "--keep",
      description =
          "Leave the annotation: the address returns to the node whenever the node is eligible.")
  private boolean keep;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "How long to wait for the move (default: ${DEFAULT-VALUE}).")
  private int seconds = 30;

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Speakers speakers = client.speakers().requireAnswer();
    Optional<Assignment> assignment =
        IpAddress.tryParse(address).flatMap(at -> speakers.plan().assignment(at));
    if (assignment.isEmpty()) {
      throw new IOException("no Service has the address \"" + address + "\"");
    }
    Optional<SpeakerView> target = speakers.on(node).filter(SpeakerView::answers);
    if (target.isEmpty()) {
      throw new IOException("no speaker answers on node \"" + node + "\"");
    }
    IpAddress moving = assignment.get().address();
    Optional<ServiceAnswer.Refused> refusal =
        client
            .allocator(speakers, progress::note)
            .service(assignment.get().services().first(), version -> true)
            .refusal(moving, node);
    if (refusal.isPresent()) {
      printLine(node + " may not announce " + moving + ": " + refusal.get().reason());
      return PROBLEMS;
    }
    if (!assignment.get().isOwnedBy(node)) {
      List<IpAddress> together =
          speakers.plan().assignments().values().stream()
              .filter(
                  planned -> !Collections.disjoint(planned.services(), assignment.get().services()))
              .map(Assignment::address)
              .toList();
      MoveForecast forecast = MoveForecast.read(client, speakers);
      printLine(forecast.describe(together, forecast.effects(together, node)));
    }
    boolean moved =
        new AddressMover(client, progress, seconds)
            .move(assignment.get().services(), List.of(moving), target.get().pod(), keep);
    if (moved) {
      printLine(node + " announces " + moving + ".");
      return SUCCESS;
    }
    printLine(
        ("%s has not moved to %s within %d s: another node is a better owner, or the allocator is not running; see '%s explain %s'")
            .formatted(moving, node, seconds, program(), assignment.get().services().first()));
    return PROBLEMS;
  }
}
