package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the completions that kubectl gets when a user presses the tab key after {@code kubectl
 * herald}.
 */
class CompleteCommandTest {

  @TempDir private Path folder;

  private String complete(String... words) {
    Commands commands = new Commands(folder);
    String[] all = new String[words.length + 1];
    all[0] = "__complete";
    System.arraycopy(words, 0, all, 1, words.length);
    assertThat(commands.herald(all)).isZero();
    return commands.out().strip();
  }

  @Test
  void prefixes_areCompleted_andNothingElseIsOffered() {
    assertThat(complete("sta")).isEqualTo("status\n:4");
    assertThat(complete("drain", "--u")).isEqualTo("--undo\n:4");
    assertThat(complete("explain", "-o", "j")).isEqualTo("json\n:4");
    assertThat(complete("")).contains("explain", "doctor").doesNotContain("__complete");
  }

  @Test
  void unknownWord_leavesCompletionToTheShell() {
    assertThat(complete("check", "-f", "manif")).isEqualTo(":0");
  }
}
