package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Most negative controls run only in a soak. This test shows at once when a change breaks one.
class DefectIT {
  @Test
  void everyDefectStillHasItsPlaceInTheServerAndCompiles(@TempDir Path directory) throws Exception {
    try (var jars = Defect.serverJars()) {
      assertAll(
          Stream.of(Defect.values())
              .map(defect ->
                  () -> {
                    assertThat(defect.source()).contains(defect.wrong());
                    assertThat(defect.compile(jars, directory.resolve(defect.name())))
                        .isNotEmptyDirectory();
                  }));
    }
  }
}
