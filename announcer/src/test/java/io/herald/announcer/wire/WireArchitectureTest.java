package io.herald.announcer.wire;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packet I/O outlives restarts of the actor system, so it must not depend on it. */
@Tag("architecture")
class WireArchitectureTest {

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(
              "io.herald.packets", "io.herald.announcer.arpndp", "io.herald.announcer.wire");

  @Test
  void wire_doesNotDependOnActors() {
    noClasses().should().dependOnClassesThat().resideInAnyPackage("akka..").check(CLASSES);
  }

  @Test
  void frames_dependOnNeitherWireNorLibraries() {
    noClasses()
        .that()
        .resideInAPackage("io.herald.packets.frame")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.herald.announcer.wire..", "org.pcap4j..", "com.sun.jna..")
        .check(CLASSES);
  }
}
