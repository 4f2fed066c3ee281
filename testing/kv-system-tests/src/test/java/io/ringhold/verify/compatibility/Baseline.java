package io.ringhold.verify.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What is stored of the APIs of one released commit, in `testing/compatibility/COMMIT/api`.
record Baseline(Path directory) {
  static final Path CHECKOUT = Path.of("../..");
  static final String OPENAPI = "kv-server/src/main/resources/META-INF/resources/openapi.yaml";

  static List<Baseline> all() throws IOException {
    try (var commits = Files.list(CHECKOUT.resolve("testing/compatibility"))) {
      return commits
          .filter(Files::isDirectory)
          .sorted()
          .map(commit -> new Baseline(commit.resolve("api")))
          .toList();
    }
  }

  /// For `tools/api-baseline`: a built checkout, whose jars are on the class path, and where to.
  public static void main(String[] arguments) throws Exception {
    Path checkout = Path.of(arguments[0]);
    var baseline = new Baseline(Files.createDirectories(Path.of(arguments[1])));
    Files.write(baseline.client(), ClientClasses.jar(ClientClasses.onClassPath()));
    Files.write(baseline.testing(), ClientClasses.jar(ClientClasses.ofTesting(checkout)));
    Files.write(baseline.protos(), Protos.lines(Protos.of(checkout)));
    Files.write(baseline.commands(), Commands.of(checkout));
    for (String file : documents(checkout)) {
      Path copy = baseline.directory.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.write(copy, Files.readAllBytes(checkout.resolve(file)));
    }
  }

  /// The [Documents] that a checkout has, by their paths in it. A baseline has them at the same
  /// paths.
  static List<String> documents(Path checkout) throws IOException {
    var matcher =
        checkout
            .getFileSystem()
            .getPathMatcher("glob:{crds/*.yml,helm/*/values.yaml,helm/*/values.schema.json}");
    List<String> found = new ArrayList<>();
    for (String directory : List.of("crds", "helm")) {
      try (var files = Files.walk(checkout.resolve(directory))) {
        files
            .map(checkout::relativize)
            .filter(matcher::matches)
            .map(Path::toString)
            .sorted()
            .forEach(found::add);
      }
    }
    if (Files.exists(checkout.resolve(OPENAPI))) {
      found.add(OPENAPI);
    }
    return found;
  }

  Path client() {
    return directory.resolve("kv-client.jar");
  }

  Path testing() {
    return directory.resolve("kv-testing.jar");
  }

  Path protos() {
    return directory.resolve("protos.txt");
  }

  Path commands() {
    return directory.resolve("commands.txt");
  }

  /// The differences that were accepted, each under a comment that says why.
  List<String> exceptions(String api) throws IOException {
    Path file = directory.resolve("exceptions").resolve(api + ".txt");
    return Files.exists(file)
        ? Files.readAllLines(file).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList()
        : List.of();
  }

  @Override
  public String toString() {
    return directory.getName(directory.getNameCount() - 2).toString();
  }
}
