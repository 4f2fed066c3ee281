package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuTimeTest {
  @Test
  void addsUserAndSystemTime() {
    var stat = "4711 (a (strange) name) S 1 4711 4711 0 -1 4194560 9 0 0 0 150 25 7 8 20 0 33 0 1";
    assertThat(CpuTime.parse(stat)).isEqualTo(1_750_000);
  }

  @Test
  void leavesOutTheCompilers(@TempDir Path process, @TempDir Path compiler) throws IOException {
    Files.writeString(process.resolve("stat"), "1 (java) S 1 1 1 0 -1 0 9 0 0 0 150 25 0");
    Files.writeString(
        compiler.resolve("stat"), "2 (C1 CompilerThre) S 1 1 1 0 -1 0 9 0 0 0 70 5 0");
    assertThat(new CpuTime.WithoutCompilers(process, List.of(compiler)).micros())
        .isEqualTo(1_000_000);
  }

  @Test
  void isUnknownWithoutProcesses() {
    assertThat(CpuTime.of(List.of())).isEmpty();
    assertThat(CpuTime.of(List.of(Long.MAX_VALUE))).isEmpty();
  }
}
