package io.ringhold.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.ringhold.cli", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("architecture")
class ArchitectureTest {
  @ArchTest
  static final ArchRule noCycles = slices().matching("io.ringhold.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theCommandLineStandsOnTheClient =
      classes()
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "java..",
              "org.jspecify..",
              "picocli..",
              "org.jline..",
              "de.siegmar.fastcsv..",
              "io.ringhold.cli..",
              "io.ringhold.client",
              "io.ringhold.api.text",
              "io.ringhold.backup",
              "io.ringhold.bytes",
              "io.ringhold.tooling..",
              "io.ringhold.storage..");

  @ArchTest
  static final ArchRule onlyStoresLookIntoTheEngine =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.ringhold.cli", "io.ringhold.cli.store")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.ringhold.storage..");

  @ArchTest
  static final ArchRule onePackageKnowsTheCsvLibrary =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ringhold.cli.csv")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("de.siegmar..");

  @ArchTest
  static final ArchRule arrowsPointDown =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("run")
          .definedBy("io.ringhold.cli")
          .layer("data")
          .definedBy("io.ringhold.cli.data")
          .layer("bulk")
          .definedBy("io.ringhold.cli.bulk")
          .layer("status")
          .definedBy("io.ringhold.cli.status")
          .layer("options")
          .definedBy("io.ringhold.cli.options")
          .layer("cluster")
          .definedBy("io.ringhold.cli.cluster")
          .layer("local")
          .definedBy("io.ringhold.cli.local")
          .layer("moves")
          .definedBy("io.ringhold.cli.moves")
          .layer("store")
          .definedBy("io.ringhold.cli.store")
          .layer("shell")
          .definedBy("io.ringhold.cli.shell")
          .whereLayer("shell")
          .mayOnlyBeAccessedByLayers("run")
          .layer("display")
          .definedBy("io.ringhold.cli.display")
          .whereLayer("run")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("data")
          .mayOnlyBeAccessedByLayers("run")
          .whereLayer("bulk")
          .mayOnlyBeAccessedByLayers("run")
          .whereLayer("status")
          .mayOnlyBeAccessedByLayers("run", "bulk")
          .whereLayer("options")
          .mayOnlyBeAccessedByLayers("run", "data", "bulk", "status", "cluster", "store", "shell")
          .whereLayer("cluster")
          .mayOnlyBeAccessedByLayers("run")
          .whereLayer("local")
          .mayOnlyBeAccessedByLayers("run", "options", "shell")
          .whereLayer("store")
          .mayOnlyBeAccessedByLayers("run")
          .whereLayer("moves")
          .mayOnlyBeAccessedByLayers("cluster", "local");
}
