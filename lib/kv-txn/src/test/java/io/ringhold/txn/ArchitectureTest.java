package io.ringhold.txn;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.ringhold.txn", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("architecture")
class ArchitectureTest {
  @ArchTest
  static final ArchRule onlyTheJdkAndBytes =
      classes()
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("java..", "org.jspecify..", "io.ringhold.bytes", "io.ringhold.txn");

  @ArchTest
  static final ArchRule noClockNoChanceNoThreadsNoFiles =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "java.time..",
              "java.nio.file..",
              "java.nio.channels..",
              "java.net..",
              "java.util.concurrent..",
              "java.util.random..")
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching("java\\..*Random|java\\.io\\.File.*|java\\.lang\\.(Thread|System)");
}
