package io.ringhold.tooling.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The command line that starts a packaged server, in the directory of the application.
public final class ServerCommand {
  private ServerCommand() {}

  /// Returns the `java` command that starts the server packaged in `app`, with extra JVM `flags`.
  /// `module` is the `kv-server` directory of a checkout or a release, which has `server.jvm`.
  public static List<String> of(Path module, Path app, List<String> flags) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + module.resolve("server.jvm"));
    command.addAll(flags);
    if (Files.exists(app.resolve("classpath.args"))) {
      // If the jars are newer than the cache, the JVM ignores the cache without a message.
      command.addAll(List.of("-XX:AOTCache=server.aot", "-Xlog:aot=off", "-Xlog:cds=off"));
      command.addAll(List.of("@classpath.args", "io.quarkus.runner.GeneratedMain"));
    } else {
      command.addAll(List.of("-jar", "quarkus-run.jar"));
    }
    return command;
  }
}
