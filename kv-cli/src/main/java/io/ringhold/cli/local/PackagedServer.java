package io.ringhold.cli.local;

import io.ringhold.tooling.console.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The files of the server in a release or in a built checkout.
///
/// @param module the directory with `server.jvm`
/// @param app the directory with the jars
record PackagedServer(Path module, Path app) {
  static PackagedServer in(Path home) {
    Path release = home.resolve("lib/kv-server");
    Path checkout = home.resolve("kv-server");
    return Stream.of(
            new PackagedServer(release, release),
            new PackagedServer(checkout, checkout.resolve("target/quarkus-app")))
        .filter(server -> Files.exists(server.app().resolve("quarkus-run.jar")))
        .findFirst()
        .orElseThrow(() ->
            Failure.refused(
                "the server is not built: %s is neither an unpacked release nor a built checkout; in a checkout, run: tools/build kv-server"
                    .formatted(home)));
  }
}
