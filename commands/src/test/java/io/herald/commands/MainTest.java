package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {

  @AfterEach
  void forgetName() {
    System.clearProperty(HeraldCommand.NAME);
  }

  @ParameterizedTest
  @CsvSource({
    "herald, herald, status",
    "kubectl-herald, kubectl herald, status",
    "kubectl_complete-herald, kubectl herald, __complete status"
  })
  void launch_followsTheExecutablesFileName(String file, String name, String arguments) {
    assertThat(Main.launch(file, "status")).containsExactly(arguments.split(" "));
    assertThat(HeraldCommand.commandLine().getCommandName()).isEqualTo(name);
  }
}
