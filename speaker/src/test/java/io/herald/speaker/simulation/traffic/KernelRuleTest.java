package io.herald.speaker.simulation.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("io")
class KernelRuleTest {
  private static final List<String> FOLDERS =
      List.of(
          "rig/lab/src/test/java/io/herald/lab/spread",
          "rig/real-cluster/src/test/java/io/herald/cluster");

  @ParameterizedTest
  @EnumSource(KernelRule.class)
  void rule_namesTestsThatExist(KernelRule rule) throws URISyntaxException {
    Path classes =
        Path.of(KernelRule.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path root =
        Stream.iterate(classes, Path::getParent)
            .filter(folder -> Files.isDirectory(folder.resolve("rig")))
            .findFirst()
            .orElseThrow();
    assertThat(rule.tests).isNotEmpty();
    for (String test : rule.tests) {
      String[] names = test.split("#", 2);
      assertThat(FOLDERS.stream().map(folder -> root.resolve(folder).resolve(names[0] + ".java")))
          .filteredOn(Files::exists)
          .singleElement()
          .satisfies(source -> assertThat(source).content().contains("void " + names[1] + "("));
    }
  }
}
