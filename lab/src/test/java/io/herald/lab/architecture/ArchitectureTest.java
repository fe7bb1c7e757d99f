package io.herald.lab.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;

/** All rules about who may know whom. Together, since reading the classes takes the longest. */
@AnalyzeClasses(packages = "io.herald", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("architecture")
class ArchitectureTest {

  @ArchTest static final ArchTests cycles = ArchTests.in(CycleRules.class);
  @ArchTest static final ArchTests modules = ArchTests.in(ModuleRules.class);
  @ArchTest static final ArchTests purity = ArchTests.in(PurityRules.class);
}
