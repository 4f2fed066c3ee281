package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/// A released commit. Each has a directory in `compatibility`.
record Release(String commit) {
  private static final Path HOME =
      Path.of(System.getProperty("ringhold.home", "../..")).toAbsolutePath().normalize();
  private static final String BUILD_PROPERTIES =
      "kv-server/src/main/resources/ringhold-build.properties";

  static List<Release> all() throws IOException {
    try (Stream<Path> directories = Files.list(HOME.resolve("testing/compatibility"))) {
      List<String> commits =
          directories
              .map(directory -> directory.getFileName().toString())
              .filter(name -> name.matches("[0-9a-f]{8}"))
              .sorted()
              .toList();
      assertThat(commits)
          .as("the releases in testing/compatibility/")
          .contains("70cc97b6", "282af6ef", "e540eb60", "5de6adce", "1facf278");
      return commits.stream().map(Release::new).toList();
    }
  }

  /// The last release, and the last one with a lower feature level than today's if that is another.
  /// Only an upgrade from the latter raises the level.
  static List<Release> toUpgradeFrom() throws IOException, InterruptedException {
    int today = featureLevelIn(Files.readString(HOME.resolve(BUILD_PROPERTIES)));
    List<Release> releases = newestFirst();
    for (Release release : releases) {
      String properties = output(List.of("git", "show", release + ":" + BUILD_PROPERTIES));
      if (featureLevelIn(properties) < today) {
        return Stream.of(releases.getFirst(), release).distinct().toList();
      }
    }
    throw new AssertionError("no release has a feature level below " + today);
  }

  private static int featureLevelIn(String buildProperties) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(buildProperties));
    return Integer.parseInt(properties.getProperty("feature-level"));
  }

  private static List<Release> newestFirst() throws IOException, InterruptedException {
    var newestFirst = new ArrayList<>(List.of("git", "rev-list", "--no-walk=sorted"));
    all().forEach(release -> newestFirst.add(release.commit()));
    assertThat(output(List.of("git", "rev-parse", "--is-shallow-repository")))
        .as("whether this is a shallow clone; get the releases with: git fetch --unshallow")
        .isEqualTo("false");
    return output(newestFirst).lines().map(hash -> new Release(hash.substring(0, 8))).toList();
  }

  /// What it has stored, and what it answered.
  Path data() {
    return HOME.resolve("testing/compatibility").resolve(commit).resolve("data");
  }

  /// Its packaged server. The first use on a machine builds it.
  Path server() throws IOException, InterruptedException {
    return programs().resolve("server");
  }

  /// Runs its `kv`, which must succeed, and returns what that prints.
  String kv(String command) throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of(programs().resolve("kv").toString()));
    words.addAll(List.of(command.split(" ")));
    return output(words);
  }

  private Path programs() throws IOException, InterruptedException {
    return Path.of(output(List.of(HOME.resolve("tools/released").toString(), commit)));
  }

  private static String output(List<String> command) throws IOException, InterruptedException {
    Path errors = Files.createTempFile("ringhold-release-", ".log");
    try {
      var builder =
          new ProcessBuilder(command)
              .directory(HOME.toFile())
              .redirectError(Redirect.to(errors.toFile()));
      builder.environment().keySet().removeIf(variable -> variable.startsWith("RINGHOLD_"));
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      int exitCode = process.waitFor();
      assertThat(exitCode).as("exit code of %s: %s", command, Files.readString(errors)).isZero();
      return output.strip();
    } finally {
      Files.delete(errors);
    }
  }

  @Override
  public String toString() {
    return commit;
  }
}
