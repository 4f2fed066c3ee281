package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.Optional;

/// Provides the etcd executable that the benchmark compares Ringhold with.
record EtcdProgram(Path path, String version) {
  /// Finds etcd, or builds it in the checkout `home`; empty if neither Go nor etcd is installed.
  static Optional<EtcdProgram> find(Path home) throws IOException, InterruptedException {
    String path = firstLineOf(home.resolve("testing/kv-bench/etcd/build").toString());
    if (path.isEmpty()) {
      return Optional.empty();
    }
    String version = firstLineOf(path, "--version").replace("etcd Version: ", "");
    return Optional.of(new EtcdProgram(Path.of(path), version));
  }

  private static String firstLineOf(String... command) throws IOException, InterruptedException {
    var process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command[0] + " failed, see above. --no-etcd measures without etcd");
    }
    return output.lines().findFirst().orElse("");
  }

  String line() {
    return "beside etcd " + version;
  }

  String json() {
    return "{\"store\":\"etcd\",\"version\":\"%s\"}".formatted(version);
  }
}
