package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.ringhold.api.v1.Entry;
import io.ringhold.cli.Consoles.Recording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ExportAndLoadTest {
  private static final String PLAIN = "{\"key\":\"a\",\"value\":1}\n";
  private static final String EXPIRING = "{\"key\":\"b\",\"value\":1,\"expires_at_ms\":%d}\n";
  private static final long LATE_MS = 4_000_000_000_000L;

  @TempDir Path directory;
  private FakeServer server;

  @BeforeEach
  void serve() throws IOException {
    server = new FakeServer();
    kv(PLAIN, "load", "-");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Recording kv(String stdin, String... arguments) {
    Recording recording =
        Consoles.recording(Map.of("RINGHOLD_ENDPOINTS", server.endpoint()), stdin.getBytes(UTF_8));
    new Cli(recording.console()).run(arguments);
    return recording;
  }

  private Entry last() {
    return server.entries.lastEntry().getValue();
  }

  @Test
  void exportLeavesLeasesOutAndSaysHowMany() {
    kv("", "put", "lock", "me");
    server.entries.put(server.entries.lastKey(), last().toBuilder().setLeased(true).build());

    assertThat(kv("", "export").out()).isEqualTo(PLAIN);
    assertThat(kv("", "export").err()).contains("leases and attached keys left out: 1");
    assertThat(kv("", "export", "--json").err()).contains("\"leased_left_out\":1");
  }

  @Test
  void exportSaysWhenAValueExpires() {
    kv("", "put", "b", "1", "--ttl", "1h");
    assertThat(kv("", "export").out())
        .isEqualTo(PLAIN + EXPIRING.formatted(last().getExpiresAtMs()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadKeepsThatTime(boolean batchIsRefused) {
    var refuses = new AtomicBoolean(batchIsRefused);
    server.obstacle =
        _ ->
            refuses.getAndSet(false)
                ? FakeServer.error(Status.Code.INVALID_ARGUMENT, "LIMIT_EXCEEDED", "no")
                : null;
    kv(EXPIRING.formatted(LATE_MS), "load", "-");
    assertThat(last().getExpiresAtMs()).isBetween(LATE_MS, LATE_MS + 3_600_000);
  }

  @Test
  void loadSkipsAndCountsWhatHasExpired() {
    String records = EXPIRING.formatted(1_000_000_000_000L) + PLAIN;
    assertThat(kv(records, "load", "-").out()).contains("loaded 1 ", "expired and skipped: 1");
    assertThat(kv(records, "load", "-", "--json").out()).contains("\"expired\":1");
    assertThat(server.entries).hasSize(1);
  }

  @Test
  void anAvailableKeyspaceDoesNotDropTheTimeInSilence() {
    server.obstacle = _ -> FakeServer.error(Status.Code.FAILED_PRECONDITION, "WRONG_MODE", "no");
    assertThat(kv(EXPIRING.formatted(LATE_MS), "load", "-").err())
        .contains("line 1 was refused: it has a time to live");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "rw-rw----"})
  void aFileKeepsItsPermissions(String permissions) throws IOException {
    Path file = Files.writeString(directory.resolve("all"), "longer than the export".repeat(9));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

    kv("", "export", file.toString());

    assertThat(file).hasContent(PLAIN);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo(permissions);
    assertThat(directory.toFile().list()).containsExactly("all");
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "all.gz"})
  void onlyItsOwnerCanReadANewFile(String name) throws IOException {
    Path file = directory.resolve(name);
    kv("", "export", file.toString());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aFileKeepsItsSecondName() throws IOException {
    Path file = Files.writeString(directory.resolve("all"), "old");
    Path second = Files.createLink(directory.resolve("second"), file);
    kv("", "export", file.toString());
    assertThat(second).hasContent(PLAIN);
  }

  @Test
  void noOtherFileIsTouched() throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "mine");
    Files.createSymbolicLink(directory.resolve("all.part"), other);
    kv("", "export", directory.resolve("all").toString());
    assertThat(other).hasContent("mine");
  }

  @Test
  void aFailedExportLeavesNothingBehindALinkToNothing() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("all"));
    kv("", "export", link.toString(), "--from", "b", "--to", "a", "--stale", "--bounded", "1s");
    assertThat(directory.toFile().list()).containsExactly("link");
    kv("", "export", link.toString());
    assertThat(directory.resolve("all")).hasContent(PLAIN);
  }

  @Test
  void helpShowsDefaults() {
    assertThat(kv("", "load", "--help").out()).contains("60s").doesNotContain("${");
  }

  @Test
  void stdoutByItsNameIsStdout() {
    assertThat(kv("", "export", "/dev/stdout", "--json").out()).isEqualTo(PLAIN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"${sys:user.home}", "${nobody:-x}", "$${a}", "@pom.xml", "\"a, b\" %s #\\"})
  void argumentsArriveAsTheyWereTyped(String typed) {
    kv("", "put", "k", typed);
    assertThat(kv("", "get", "k").out()).isEqualTo(typed);
    assertThat(kv("get k\n", "shell", "--cacert", typed).err()).contains(typed);
  }
}
