package io.herald.lab.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RuntimeCheckTest {
  private static final String RELEASE =
      """
      JAVA_VERSION="17.0.21"
      MODULES="java.base jdk.jfr"
      """;

  @Test
  void missingModules_listsEachModuleWithItsDependents() {
    assertThat(
            RuntimeCheck.missingModules(
                RELEASE,
                List.of("java.base every program", "jdk.random java.base", "java.sql pcap4j")))
        .containsExactly(
            "the image's Java lacks the module jdk.random, needed by java.base",
            "the image's Java lacks the module java.sql, needed by pcap4j");
    assertThat(RuntimeCheck.missingModules(RELEASE, List.of("jdk.jfr akka"))).isEmpty();
    assertThat(RuntimeCheck.missingModules("", List.of("java.base every program"))).hasSize(1);
  }

  @Test
  void notFromArchive_returnsListedClassesThatWereLoadedFromAJar() {
    var listed = List.of("io/herald/A id: 1", "io/herald/B", "java/lang/Object");
    var log =
        List.of(
            "[0.1s][info][class,load] java.lang.Object source: jrt:/java.base",
            "[0.2s][info][class,load] io.herald.A source: shared objects file (top)",
            "[0.3s][info][class,load] io.herald.B source: file:/app/herald.jar",
            "[0.4s][info][class,load] io.herald.New source: file:/app/herald.jar");

    assertThat(RuntimeCheck.notFromArchive(listed, log)).containsExactly("io.herald.B");
  }
}
