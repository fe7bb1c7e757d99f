package io.herald.commands.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.commands.HeraldCommand;
import io.herald.commands.cli.DurationConverter;
import io.herald.commands.report.SpreadShares;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;

class DrainCommandTest {

  @ParameterizedTest
  @CsvSource({
    "drain --wait k8s-node, PT10M",
    "drain k8s-node --wait, PT10M",
    "drain k8s-node --wait --timeout 5, PT10M",
    "drain --wait=90s k8s-node, PT90S",
    "drain --wait=1h30m k8s-node, PT90M",
    "drain --wait=45 k8s-node, PT45S",
    "drain --wait=0 k8s-node, PT0S",
  })
  void wait_withAndWithoutAValue(String line, Duration expected) {
    var parsed =
        Objects.requireNonNull(HeraldCommand.commandLine().parseArgs(line.split(" ")).subcommand());
    assertThat(parsed.matchedOptionValue("--wait", Duration.ofDays(1))).isEqualTo(expected);
    assertThat(parsed.matchedPositionalValue(0, "none")).isEqualTo("k8s-node");
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "-5m", "10 minutes", "5d", ""})
  void wait_invalidValue_isRefusedWithAnExample(String text) {
    var line = HeraldCommand.commandLine();
    assertThatThrownBy(() -> line.parseArgs("drain", "k8s-node", "--wait=" + text))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining("is not a duration such as 90s, 10m or 1h30m");
  }

  @Test
  void connectionDrain_isComplete_onlyAfterConnectionsWereSeen() {
    var ending = new ConnectionDrain();
    assertThat(ending.isComplete(OptionalLong.of(0))).as("perhaps they are not counted").isFalse();
    assertThat(ending.isComplete(OptionalLong.of(3))).isFalse();
    assertThat(ending.isComplete(OptionalLong.empty())).as("the speaker is away").isFalse();
    assertThat(ending.isComplete(OptionalLong.of(0))).isTrue();
  }

  @Test
  void durations_areFormattedAsTheyAreParsed() {
    assertThat(DurationConverter.text(Duration.ofMillis(5_430_900))).isEqualTo("1h30m30s");
    assertThat(DurationConverter.text(Duration.ZERO)).isEqualTo("0s");
  }

  @ParameterizedTest
  @CsvSource({"0, 3, false", "0, 0, true", "33, 0, false"})
  void wait_nodeThatAnnouncesNothing_stillWaitsForItsSpreadConnections(
      long percent, long open, boolean over) {
    var shares = List.of(new SpreadShares.Share("10.0.0.1", "n1", percent, 0, 0));

    assertThat(new ConnectionDrain().isComplete(OptionalLong.of(open), shares, true))
        .isEqualTo(over);
  }
}
