package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Gives each test a [FakeServer] and a directory, and runs `kv` against that server.
abstract class WithFakeServer {
  record Run(int exitCode, String out, String err) {}

  @TempDir Path directory;
  @AutoClose FakeServer server;

  @BeforeEach
  void serve() throws IOException {
    server = new FakeServer();
  }

  Run kv(InputStream stdin, String arguments) {
    var recording =
        Consoles.recording(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), new byte[0]);
    var cli = new Cli(recording.console().with(stdin, recording.outBytes()));
    return new Run(cli.run(arguments.split(" ", -1)), recording.out(), recording.err());
  }

  Run kv(String stdin, String arguments) {
    return kv(new ByteArrayInputStream(stdin.getBytes(UTF_8)), arguments);
  }
}
