package io.ringhold.operator.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ImagesTest {
  /// Only docker looks for a short name by itself; podman and buildah know no registry on a plain
  /// Debian.
  @Test
  void baseImagesHaveTheirWholeName() {
    for (String image : Checkout.names("deploy/images", "")) {
      if (Checkout.path("deploy/images/" + image + "/Dockerfile").toFile().exists()) {
        assertThat(Checkout.text("deploy/images/" + image + "/Dockerfile").lines())
            .as(image)
            .filteredOn(line -> line.startsWith("FROM "))
            .isNotEmpty()
            .allMatch(line -> line.matches("FROM [a-z0-9-]+(\\.[a-z0-9-]+)+/\\S+"));
      }
    }
  }

  /// Docker does not even let a step mount what is left out of the context.
  @Test
  void whatTheServersImageMountsIsInTheContext() {
    List<String> context =
        Checkout.text(".dockerignore")
            .lines()
            .filter(line -> line.startsWith("!"))
            .map(line -> line.substring(1))
            .toList();

    assertThat(
            Pattern.compile("source=([^,]+)")
                .matcher(Checkout.text("deploy/images/kv-server/Dockerfile"))
                .results())
        .isNotEmpty()
        .allMatch(source -> context.stream().anyMatch(Path.of(source.group(1))::startsWith));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pod.jvm", "kv"})
  void noJvmOfTheServersImageCachesMachineCode(String file) {
    assertThat(Checkout.text("deploy/images/kv-server/" + file))
        .contains("-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching");
  }

  @ParameterizedTest
  @CsvSource({"docker, -t", "podman, --manifest"})
  void anImageIsBuiltForSeveralPlatforms(String builder, String naming, @TempDir Path root)
      throws Exception {
    Path build = Files.createDirectories(root.resolve("deploy/images")).resolve("build");
    Files.copy(Checkout.path("deploy/images/build"), build);
    Files.copy(Checkout.path("pom.xml"), root.resolve("pom.xml"));
    Path tools = Files.createDirectory(root.resolve("tools"));
    for (String name : List.of("build", builder)) {
      Files.writeString(tools.resolve(name), "#!/bin/sh\necho %s \"$@\" >>calls\n".formatted(name));
      assertThat(tools.resolve(name).toFile().setExecutable(true)).isTrue();
    }
    var command =
        new ProcessBuilder("bash", build.toString(), "1", "kv-server").redirectErrorStream(true);
    command.environment().merge("PATH", tools.toString(), (path, first) -> first + ":" + path);
    command.environment().put("IMAGE_BUILDER", builder);
    command.environment().put("IMAGE_PLATFORMS", "linux/amd64,linux/arm64");

    Process process = command.start();

    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    List<String> calls = Files.readAllLines(root.resolve("calls"));
    assertThat(calls).startsWith("build kv-server");
    assertThat(calls.getLast())
        .startsWith(builder + " build")
        .contains(naming + " ringhold/kv-server:1", "--platform linux/amd64,linux/arm64");
  }
}
