package io.herald.commands.move;

import io.herald.commands.cli.Output;
import io.herald.commands.cli.ProgressLine;
import io.herald.commands.cli.Subcommand;
import io.herald.commands.client.ClusterSubcommand;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.move.Rebalancer.Move;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.SessionKind;
import io.herald.model.sessions.MoveEffects.Effect;
import io.herald.view.Speakers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald rebalance}: distributes the addresses evenly over the nodes. */
@Command(
    name = "rebalance",
    description = {
      "Moves addresses, one at a time, until they are distributed evenly over the eligible nodes.",
      "",
      "Except after a cold start, Herald never moves addresses just to distribute them, since a move can cut connections."
          + " So a node that was down has no addresses when it returns."
    },
    exitCodeList = {
      "0:nothing has to move, or everything has moved",
      "1:something would move (--dry-run), or did not move in time",
      ClusterSubcommand.NO_ANSWER,
      Subcommand.INTERNAL_ERROR
    })
public final class RebalanceCommand extends ClusterSubcommand {

  @Option(names = "--dry-run", description = "Only show what would move.")
  private boolean dryRun;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "How long to wait for each move (default: ${DEFAULT-VALUE}).")
  private int seconds = 30;

  @Mixin private Output output = new Output();

  @Override
  protected int run(HeraldClient client, ProgressLine progress) throws IOException {
    Speakers speakers = client.speakers().requireAnswer();
    SortedMap<IpAddress, Set<String>> bestRanked =
        Rebalancer.bestRanked(client.allocator(speakers, progress::note).placement(""));
    List<Move> moves = Rebalancer.moves(speakers.plan(), bestRanked);
    List<Map<String, Object>> rows = new ArrayList<>();
    boolean complete = !dryRun;
    AddressMover mover = new AddressMover(client, progress, seconds);
    MoveForecast forecast = MoveForecast.read(client, speakers);
    List<Effect> allEffects = new ArrayList<>();
    for (Move move : moves) {
      List<Effect> effects = forecast.effects(move.addresses(), move.to());
      allEffects.addAll(effects);
      boolean moved = !dryRun && mover.move(move, speakers);
      complete &= moved;
      String result = dryRun ? "would move" : moved ? "moved" : "did not move in time";
      rows.add(row(move, result, effects));
    }
    if (moves.isEmpty() && output.isTable()) {
      printLine("Nothing has to move.");
    }
    output.print(out(), "moves", rows);
    if (!allEffects.isEmpty() && output.isTable()) {
      printLine(
          forecast.describe(
              moves.stream().flatMap(move -> move.addresses().stream()).toList(), allEffects));
    }
    return moves.isEmpty() || complete ? SUCCESS : PROBLEMS;
  }

  private static Map<String, Object> row(Move move, String result, List<Effect> effects) {
    boolean survive = effects.stream().noneMatch(effect -> effect.kind() == SessionKind.TCP);
    return Output.row(
        "address",
        Records.texts(move.addresses()),
        "service",
        Records.texts(move.services()),
        "from",
        move.from(),
        "to",
        move.to(),
        "result",
        result,
        "connections",
        survive ? "survive" : "cut",
        "disturbs",
        effects.stream()
            .map(effect -> effect.kind().name().toLowerCase(Locale.ROOT))
            .distinct()
            .toList());
  }
}
