package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.lab.bench.Machine;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class StoryTest {

  @Test
  void violatedInvariant_replayCommandUsesTheSameEnvironmentAndNodeCount() {
    var command =
        CommandLine.populateCommand(new TroubleCommand(), "--seed=7", "--on=lab", "--nodes=5");
    var story = new Story(command.sameTrouble(), new PrintStream(OutputStream.nullOutputStream()));
    var step = new Step(4, List.of(new Step.Hit(Trouble.KILL, 0)), Duration.ZERO, Duration.ZERO);
    var wrong = List.of("s1 has no address");
    var outcome = new Trial.Outcome(Duration.ofSeconds(91), wrong, wrong, List.of());

    var line = story.tell(FaultRun.played(step, List.of("a"), outcome), Duration.ofMinutes(2));
    var machine = new Machine("", 2, 0, "", "", 127.6);
    story.broke(new Story.Break(List.of(4), List.of(line), wrong, machine));

    assertThat(story.page())
        .contains("2 minutes of trouble, 1 steps; broken truths: 1")
        .contains("The machine's load was 128, on 2 cores.")
        .contains("`bin/bench trouble --on lab --nodes 5 --limit 90 --seed 7 --steps 4`")
        .contains("- 4: a's speaker is killed: BROKEN after 91.0 s (s1 has no address)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "3-", "-3", "9-5", "1,,2", "1-99999999999"})
  void invalidSteps_areRejected(String steps) {
    assertThatThrownBy(() -> TroubleCommand.numbers(steps))
        .hasMessageStartingWith("--steps: ")
        .hasMessageContaining("; write ");
  }
}
