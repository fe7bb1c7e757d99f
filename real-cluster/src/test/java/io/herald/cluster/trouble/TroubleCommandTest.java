package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --only fire                    | no trouble fire; there are [power,
          --on lab --only refused-writes | refused-writes needs --on cluster
          --only cluster-unplugged       | cluster-unplugged needs --cluster-network
          --resets 101                   | --resets: 0 to 100
          --image missing.tar            | there is no file missing.tar
          --on lab --image missing.tar   | without an image
          """)
  void invalidOptions_areRejected(String line, String message) {
    assertThatThrownBy(command(line)::validate).hasMessageContaining(message);
  }
}
