package io.ringhold.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each Surefire execution looks for its tag in certain packages. A test whose tag does not fit its
/// package would never run. This reads sources, because loading a Quarkus test builds the server.
class TestTagsTest {
  private static final Path TESTS = Path.of("src/test/java/io/ringhold/server");

  @Test
  void everyTestIsInAPackageThatItsExecutionSearches() throws IOException {
    try (var files = Files.walk(TESTS)) {
      for (Path test : files.filter(file -> file.toString().endsWith("Test.java")).toList()) {
        List<String> lines = Files.readAllLines(test).stream().map(String::strip).toList();
        assertThat(lines.contains("@QuarkusTest"))
            .as("%s is a Quarkus test exactly if it is in protocols", test)
            .isEqualTo(test.startsWith(TESTS.resolve("protocols")));
        if (lines.contains("@SideBySide")) {
          assertThat(test).startsWith(TESTS.resolve("raft"));
        }
      }
    }
  }
}
