package io.herald.lab.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;

/**
 * Runs all dependency rules. They are in one test class, because importing the classes is the
 * slowest part.
 */
@AnalyzeClasses(packages = "io.herald", importOptions = ArchitectureTest.WithoutTests.class)
@ArchTag("architecture")
@ArchTag("slow")
class ArchitectureTest {

  /** Leaves out test classes, also those that "mvn verify" has packed into a jar. */
  static final class WithoutTests implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return Predefined.DO_NOT_INCLUDE_TESTS.includes(location) && !location.contains("-tests.jar");
    }
  }

  @ArchTest static final ArchTests cycles = ArchTests.in(CycleRules.class);
  @ArchTest static final ArchTests modules = ArchTests.in(ModuleRules.class);
  @ArchTest static final ArchTests purity = ArchTests.in(PurityRules.class);
  @ArchTest static final ArchTests reflection = ArchTests.in(ReflectionRules.class);
}
