package io.herald.speaker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.model.problem.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings that have a former name. */
class FormerNamesTest {

  /** A setting with its two keys, and the function that tells whether it has its default. */
  private record Renamed(String key, String former, Function<Settings, Boolean> hasDefault) {

    /** Replaces NEW and OLD with the keys, and DEFAULT and OTHER with values. */
    String fill(String text, boolean inFile) {
      boolean list = key.endsWith("pools");
      String pools = inFile ? "[%s]" : "%s";
      return text.replace("NEW", key)
          .replace("OLD", former)
          .replace("DEFAULT", list ? pools.formatted("") : "true")
          .replace("OTHER", list ? pools.formatted("a,b") : "false");
    }
  }

  private static final List<Renamed> RENAMED =
      List.of(
          new Renamed(
              "herald.node-rules.skip-dead-pods",
              "herald.spread.skip-dead-pods",
              settings -> settings.nodeRules().skipDeadPods()),
          new Renamed(
              "herald.node-rules.answer-ping",
              "herald.spread.answer-ping",
              settings -> settings.nodeRules().answerPing()),
          new Renamed(
              "herald.virtual-macs.enabled",
              "herald.spread.virtual-macs",
              settings -> settings.virtualMacs().enabled()),
          new Renamed(
              "herald.virtual-macs.pools",
              "herald.spread.virtual-mac-pools",
              settings -> !settings.virtualMacs().pools().equals(List.of("a", "b"))));

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # command line | environment           | file                   | has its default
          ''             | ''                    | ''                     | true
          ''             | OLD=OTHER             | ''                     | false
          ''             | NEW=OTHER             | ''                     | false
          ''             | NEW=OTHER OLD=DEFAULT | ''                     | false
          ''             | NEW=DEFAULT OLD=OTHER | ''                     | true
          ''             | ''                    | OLD=OTHER              | false
          ''             | ''                    | NEW=OTHER              | false
          ''             | ''                    | NEW=OTHER OLD=DEFAULT  | false
          ''             | ''                    | NEW=DEFAULT OLD=OTHER  | true
          ''             | OLD=OTHER             | NEW=DEFAULT            | false
          ''             | NEW=DEFAULT           | OLD=OTHER              | true
          OLD=OTHER      | NEW=DEFAULT           | ''                     | false
          NEW=DEFAULT    | OLD=OTHER             | ''                     | true
          ''             | ''                    | a=OTHER OLD=${a}       | false
          ''             | ''                    | OLD=${?none}           | true
          ''             | ''                    | NEW=${?none} OLD=OTHER | false
          """)
  void load_eitherName_theFirstSourceWinsAndThenTheNewName(
      String commandLine, String environment, String file, boolean hasDefault) throws IOException {
    for (var setting : RENAMED) {
      var loader =
          loader(
              setting.fill(commandLine, false),
              setting.fill(environment, false),
              setting.fill(file, true));

      assertThat(setting.hasDefault().apply(loader.load())).as(setting.key()).isEqualTo(hasDefault);
      assertThat(loader.unknownVariables("environment")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "herald.spread.answer-ping=maybe, '', herald.spread.answer-ping",
    "herald.node-rules.answer-ping=maybe, '', herald.node-rules.answer-ping",
    "'', herald.spread.virtual-macs=maybe, herald.spread.virtual-macs",
    "'', herald.virtual-macs.enabled=maybe, herald.virtual-macs.enabled",
    "'', herald.spread.virtual-mac-pools=7, herald.spread.virtual-mac-pools",
    "'', herald.virtual-macs.pools=7, herald.virtual-macs.pools"
  })
  void load_invalidValue_namesTheKeyThatWasGiven(String environment, String file, String key)
      throws IOException {
    var loader = loader("", environment, file);

    assertThatThrownBy(loader::load)
        .isInstanceOf(SettingsException.class)
        .hasMessageContainingAll(key, " has type");
  }

  @Test
  void unknownVariables_misspelledFormerName_suggestsTheNewName() throws IOException {
    assertThat(loader("", "herald.spread.answer-png=false", "").unknownVariables("environment"))
        .extracting(Problem::fix)
        .containsExactly("did you mean HERALD_NODE_RULES_ANSWER_PING?");
  }

  /**
   * The chart's schema allows the variables on the page, and undoing an update restores those in
   * the list.
   */
  @Test
  void bothVariables_areListedAndOnTheReferencePage() {
    for (var setting : RENAMED) {
      for (var key : List.of(setting.key(), setting.former())) {
        assertThat(SettingsLoader.variables()).contains(SettingKeys.variable(key));
        assertThat(SettingsReference.markdown()).contains("`" + SettingKeys.variable(key) + "`");
      }
    }
  }

  /** Returns a loader for three sources, each of which has key=value pairs between spaces. */
  private SettingsLoader loader(String commandLine, String environment, String file)
      throws IOException {
    var variables =
        new HashMap<>(Map.of("HERALD_NODE_NAME", "node", "HERALD_NETWORK_HOST", "192.0.2.1"));
    pairs(environment).forEach((key, value) -> variables.put(SettingKeys.variable(key), value));
    var path = Files.writeString(folder.resolve("herald.conf"), file.replace(' ', '\n'));
    return new SettingsLoader(variables, pairs(commandLine), Optional.of(path));
  }

  private static Map<String, String> pairs(String text) {
    var values = new HashMap<String, String>();
    Arrays.stream(text.split(" "))
        .filter(pair -> !pair.isEmpty())
        .map(pair -> pair.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    return values;
  }
}
