package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// One place in the source of kv-server, and what a broken server has there. The server itself
/// needs no switch for it.
///
/// @param file below `io/ringhold/server`
/// @param right must stand there exactly once, so that a test whose place has gone fails
public record Defect(String file, String right, String wrong) {
  private static final String SOURCES = "kv-server/src/main/java/io/ringhold/server";

  /// Today's source of the file, with this defect.
  public String source() throws IOException {
    String source = Files.readString(checkout().resolve(SOURCES).resolve(file));
    assertThat(Pattern.compile(right, Pattern.LITERAL).matcher(source).results())
        .as("places in %s with: %s", file, right)
        .hasSize(1);
    return source.replace(right, wrong);
  }

  private static Path checkout() {
    return Path.of(System.getProperty("ringhold.home", ".."));
  }

  /// Makes a directory that can be `ringhold.home`, with the packaged server but for this defect.
  ///
  /// @return that server, for [ServerProcess#use]
  public Path build(Path home) throws IOException {
    ServerCopy server = ServerCopy.in(home.resolve("kv-server/target/quarkus-app"));
    Files.copy(checkout().resolve("kv-server/server.jvm"), home.resolve("kv-server/server.jvm"));
    Path changed = home.resolve(file);
    Files.createDirectories(changed.getParent());
    Files.writeString(changed, source());
    Path classes = Files.createDirectory(home.resolve("classes"));
    compile(changed, server.app(), classes);
    server.put(classes);
    return server.app();
  }

  private static void compile(Path source, Path app, Path classes) throws IOException {
    try (Stream<Path> files = Files.walk(app)) {
      String jars =
          files
              .map(Path::toString)
              .filter(file -> file.endsWith(".jar"))
              .collect(Collectors.joining(File.pathSeparator));
      var said = new ByteArrayOutputStream();
      int exitCode =
          ToolProvider.getSystemJavaCompiler()
              .run(
                  null,
                  said,
                  said,
                  "-proc:none",
                  "-parameters",
                  "-cp",
                  jars,
                  "-d",
                  classes.toString(),
                  source.toString());
      assertThat(exitCode).as(said.toString(UTF_8)).isZero();
    }
  }
}
