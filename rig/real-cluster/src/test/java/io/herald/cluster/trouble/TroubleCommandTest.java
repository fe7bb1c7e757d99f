package io.herald.cluster.trouble;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.cluster.week.Change;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TroubleCommandTest {
  private static TroubleCommand command(String line) {
    return CommandLine.populateCommand(new TroubleCommand(), line.split(" "));
  }

  @Test
  void only_selectsTroubles_andIsPartOfTheReplayCommand() {
    var command = command("--seed 7 --only slow-writes,hung --resets 100");

    command.validate();
    assertThat(command.possible()).containsExactly(Trouble.HUNG, Trouble.SLOW_WRITES);
    assertThat(command.sameTrouble()).endsWith("--seed 7 --only slow-writes,hung --resets 100");
  }

  @Test
  void week_takesChangesAndOneNode_andIsPartOfTheReplayCommand() {
    var command =
        command("--seed 7 --nodes 1 --week --no-node-rules --network cilium-dsr --only job,update");

    command.validate();
    assertThat(command.changes()).containsExactly(Change.UPDATE, Change.JOB);
    assertThat(command.sameTrouble())
        .endsWith(
            "--nodes 1 --limit 90 --seed 7 --week --no-node-rules --network cilium-dsr --only job,update");
  }

  @Test
  void help_namesEveryChange() {
    var week = new CommandLine(new TroubleCommand()).getCommandSpec().findOption("--week");

    assertThat(String.join(" ", week.description()))
        .endsWith(Stream.of(Change.values()).map(Change::toString).collect(joining(", ")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --only fire                    | no trouble fire; there are [power,
          --on lab --only refused-writes | refused-writes needs --on cluster
          --only cluster-unplugged       | cluster-unplugged needs --cluster-network
          --nodes 1                      | or 1 with --week
          --no-node-rules                | --no-node-rules needs --week
          --network cilium               | --network needs --week
          --week --on lab                | --week cannot be combined
          --week --only power            | no change power; there are [update,
          --resets 101                   | --resets: 0 to 100
          --image missing.tar            | there is no file missing.tar
          --on lab --image missing.tar   | without an image
          """)
  void invalidOptions_areRejected(String line, String message) {
    assertThatThrownBy(command(line)::validate).hasMessageContaining(message);
  }
}
