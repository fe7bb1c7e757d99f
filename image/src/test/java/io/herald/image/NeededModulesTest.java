package io.herald.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class NeededModulesTest {
  private static final List<ModuleDescriptor> JDK =
      List.of(
          ModuleDescriptor.newModule("java.base").uses("a.Random").uses("a.Locale").build(),
          ModuleDescriptor.newModule("java.sql").requires("java.xml").build(),
          ModuleDescriptor.newModule("java.xml").build(),
          ModuleDescriptor.newModule("java.desktop").build(),
          ModuleDescriptor.newModule("jdk.localedata").provides("a.Locale", List.of("x.L")).build(),
          ModuleDescriptor.newModule("jdk.random").provides("a.Random", List.of("x.R")).build());

  @Test
  void of_named_requiredAndProvidingModules() {
    var needed =
        NeededModules.of(
            JDK,
            Map.of(
                "java.sql", Map.of("pcap4j", "Handle.class names java/sql/Timestamp"),
                "java.desktop", Map.of("jna", "Native.class names java/awt/Window")),
            Map.of("java.desktop", Set.of("jna"), "jdk.localedata", Set.of("services")));

    assertThat(needed)
        .containsExactly(
            Map.entry("java.base", "every program"),
            Map.entry("java.sql", "pcap4j: Handle.class names java/sql/Timestamp"),
            Map.entry("java.xml", "java.sql, which requires it"),
            Map.entry("jdk.random", "java.base, to which it provides a.Random"));
  }

  @Test
  void of_moduleThatOneLibraryDoesNotUse_isNeededWhenAnotherReferencesIt() {
    var named = Map.of("java.desktop", Map.of("jna", "a", "herald", "b"));

    assertThat(NeededModules.of(JDK, named, Map.of("java.desktop", Set.of("jna"))))
        .containsEntry("java.desktop", "herald: b");
  }

  @Test
  void unused_areLinesWithoutComments() {
    assertThat(ModulesMain.unused(List.of("# a", "", "java.rmi commons services # b")))
        .containsOnlyKeys("java.rmi")
        .hasEntrySatisfying("java.rmi", names -> assertThat(names).contains("commons", "services"));
  }

  @Test
  void namedClasses_areThoseInCodeSignaturesAndStrings() throws IOException {
    try (var in = NeededModulesTest.class.getResourceAsStream("NeededModulesTest$Names.class")) {
      assertThat(NamedClasses.in(in))
          .contains(
              "java/util/random/RandomGenerator",
              "com/sun/jndi/dns/DnsContextFactory",
              "java/util/List");
    }
  }

  /** References one class in a signature, one in code and one in a string. */
  static final class Names {
    static final double DOUBLE = 2.5;
    static final String TEXT = "com.sun.jndi.dns.DnsContextFactory";

    private Names() {}

    static double random(List<RandomGenerator> generators) {
      return generators.isEmpty() ? DOUBLE : generators.get(0).nextDouble();
    }
  }
}
