package io.ringhold.verify;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
    packages = "io.ringhold.verify",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("architecture")
class ArchitectureTest {
  @ArchTest
  static final ArchRule noCycles = slices().matching("io.ringhold.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theSystemIsUsedThroughItsPublicApisOnly =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.ringhold.server..", "io.ringhold.storage..", "io.ringhold.cli..");

  @ArchTest
  static final ArchRule onlyTheCheckOfRestoresUsesBackups =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("io.ringhold.verify.txn.RestoreWorkload")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.ringhold.backup..");

  @ArchTest
  static final ArchRule checkersSeeNothingButHistories =
      noClasses()
          .that()
          .resideInAPackage("io.ringhold.verify.check")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.ringhold.verify",
              "io.ringhold.verify.workload",
              "io.ringhold.verify.nemesis",
              "io.ringhold.verify.report",
              "io.ringhold.verify.run");
}
