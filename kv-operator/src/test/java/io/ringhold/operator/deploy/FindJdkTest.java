package io.ringhold.operator.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The scripts that look for Java, in a checkout and in a release.
final class FindJdkTest {
  @ParameterizedTest
  @ValueSource(strings = {"tools/find-jdk", "tools/release/lib/ringhold.bash"})
  void theJdkOfHomebrewIsFound(String file, @TempDir Path brew) throws Exception {
    Path home = brew.resolve("opt/openjdk@999/libexec/openjdk.jdk/Contents/Home");
    Path bin = Files.createDirectories(home.resolve("bin"));
    assertThat(Files.createFile(bin.resolve("java")).toFile().setExecutable(true)).isTrue();
    assertThat(Files.createFile(bin.resolve("javac")).toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"999\"\n");
    // The copy asks for a version that no JDK of this machine has.
    Path script =
        Files.writeString(
            brew.resolve("script"),
            Checkout.text(file).replaceAll("(needed=|>= )25", "$1999") + "echo \"$JAVA_HOME\"\n");

    var command = new ProcessBuilder("bash", script.toString()).redirectErrorStream(true);
    command.environment().put("HOMEBREW_PREFIX", brew.toString());
    try (var output = command.start().getInputStream()) {
      assertThat(new String(output.readAllBytes(), UTF_8)).isEqualTo(home + "\n");
    }
  }
}
