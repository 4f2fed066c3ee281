package io.ringhold.verify.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Every history in `src/test/resources/histories`: a title, its operations as [TextHistory]
/// describes them, and behind `=>` the judge that must object, or `ok`.
class TextHistoriesTest {
  private static final Path DIRECTORY = Path.of("src/test/resources/histories");

  @TestFactory
  Stream<DynamicTest> isJudgedAsItSays() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      for (Path file : files.sorted().toList()) {
        List<String> history = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
          if (line.startsWith("=> ")) {
            tests.add(test(List.copyOf(history), line.substring(3)));
            history.clear();
          } else if (!line.isBlank() && !line.startsWith("#")) {
            history.add(line.strip());
          }
        }
        assertThat(history).as("without a verdict, in %s", file).isEmpty();
      }
    }
    return tests.stream();
  }

  private static DynamicTest test(List<String> history, String verdict) {
    return DynamicTest.dynamicTest(
        "%s => %s".formatted(history.getFirst(), verdict),
        () -> {
          HistoryCheck judgement =
              HistoryCheck.of(TextHistory.of(history.subList(1, history.size())));
          assertThat(judgement.undecided()).isEmpty();
          if (verdict.equals("ok")) {
            assertThat(judgement.violations()).isEmpty();
          } else {
            assertThat(judgement.byChecker()).containsKey(verdict);
          }
        });
  }
}
