package io.herald.lab.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Packages depend on each other in one direction only, including the root package of a module. */
final class CycleRules {
  private CycleRules() {}

  @ArchTest
  static final ArchRule packages_haveNoCycles =
      slices().matching("io.herald.(**)").should().beFreeOfCycles();
}
