package io.herald.commands;

import io.herald.actors.net.IpAddress;
import io.herald.commands.operator.Balance;
import io.herald.commands.operator.Balance.Shift;
import io.herald.commands.operator.SpeakerView;
import io.herald.commands.operator.Speakers;
import io.herald.commands.operator.Survey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code herald rebalance}: spreads the addresses evenly over the nodes. */
@Command(
    name = "rebalance",
    description = {
      "Moves addresses, one at a time, until they are spread evenly over the eligible nodes.",
      "",
      "Herald never moves addresses just to spread them evenly, since each move cuts connections."
          + " So a node that was down has no addresses when it returns."
    },
    exitCodeList = {
      "0:nothing has to move, or everything has moved",
      "1:something would move (--dry-run), or did not move in time",
      OperatorCommand.NO_ANSWER,
      Subcommand.FAULT
    })
final class RebalanceCommand extends OperatorCommand {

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
  int run(Survey survey, Progress progress) throws IOException {
    Speakers speakers = survey.speakers().orNoAnswer();
    List<Shift> shifts = Balance.shifts(speakers.plan(), survey.outlook(speakers).fittest());
    List<Map<String, Object>> rows = new ArrayList<>();
    boolean complete = !dryRun;
    Mover mover = new Mover(survey, progress, seconds);
    for (Shift shift : shifts) {
      boolean moved = !dryRun && move(mover, shift, speakers);
      complete &= moved;
      rows.add(row(shift, dryRun ? "would move" : moved ? "moved" : "did not move in time"));
    }
    if (shifts.isEmpty() && output.isTable()) {
      say("Nothing has to move.");
    }
    output.print(out(), "moves", rows);
    return shifts.isEmpty() || complete ? FINE : PROBLEMS;
  }

  private static boolean move(Mover mover, Shift shift, Speakers speakers) throws IOException {
    Optional<SpeakerView> target = speakers.on(shift.to()).filter(SpeakerView::answers);
    return target.isPresent()
        && mover.move(shift.services(), shift.addresses(), target.get().pod(), false);
  }

  private static Map<String, Object> row(Shift shift, String result) {
    return Output.row(
        "address", shift.addresses().stream().map(IpAddress::toString).toList(),
        "service", shift.services().stream().map(Object::toString).toList(),
        "from", shift.from(),
        "to", shift.to(),
        "result", result);
  }
}
