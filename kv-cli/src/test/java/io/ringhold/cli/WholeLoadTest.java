package io.ringhold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.admin.v1.Available;
import io.ringhold.tooling.console.ExitCode;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A load stores every record, or fails before it loses one.
@Tag("slow")
class WholeLoadTest extends WithFakeServer {
  private static final String TWICE = "id,v\na,first\nb,other\na,second\nc,later\nb,again\n";

  private Path file(String content) throws IOException {
    return Files.writeString(directory.resolve("rows"), content);
  }

  @Test
  void aFileWithDuplicatesStoresNothingAndNamesThem() throws IOException {
    Run run = kv("", "load " + file(TWICE) + " --key id");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .contains(
            "2 records would be lost",
            "\"a\" in lines 2 and 4, \"b\" in lines 3 and 6",
            "--last-wins",
            "nothing was stored");
    assertThat(server.entries).isEmpty();
  }

  @Test
  void aPipeStopsBeforeItOverwrites() {
    Run run = kv(TWICE, "load - --key id --value v");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("line 4", "the 2 records before it are stored");
    assertThat(server.value("a")).asString(UTF_8).isEqualTo("first");
    assertThat(server.entries).hasSize(2);
  }

  @Test
  void aDuplicateIsFoundBehindManyKeys() throws IOException {
    String rows =
        IntStream.range(0, 300)
            .mapToObj(n -> "k".repeat(1_000) + n + ",v\n")
            .collect(Collectors.joining("", "id,v\n", "z,1\nz,2\n"));
    assertThat(kv("", "load " + file(rows) + " --key id").err()).contains("lines 302 and 303");
    assertThat(server.entries).isEmpty();
  }

  @Test
  void aFileAsStdinIsCheckedFirstAndReadFromWhereItStands() throws IOException {
    try (var stdin = new FileInputStream(file(TWICE).toFile())) {
      assertThat(kv(stdin, "load - --key id").err()).contains("nothing was stored");
    }
    try (var stdin = new FileInputStream(file("{{key,value\na,1\n").toFile())) {
      stdin.skipNBytes(2);
      assertThat(kv(stdin, "load -").out()).startsWith("loaded 1 ");
    }
  }

  @Test
  void aFileThatIsCutOffStoresNothing() throws IOException {
    Run run = kv("", "load " + file("{\"key\":\"a\",\"value\":1}\n{\"key\":\"b\",\"val"));
    assertThat(run.err()).contains("line 2", "nothing was stored");
    assertThat(server.entries).isEmpty();
  }

  @Test
  void theLimitsOfTheKeyspaceAreCheckedBeforeTheFirstWrite() throws IOException {
    server.meta.state.addKeyspaces(FakeMeta.keyspace("small", 1, 10, 3));

    Run run = kv("", "load " + file("key,value\na,1\nb,long\n") + " --keyspace small");

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("line 3", "its value has 4 bytes, and the limit is 3");
    assertThat(server.entries).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"SIBLINGS, 0", "LAST_WRITE_WINS_MAY_LOSE_DATA, 2"})
  void onlyAKeyspaceWithSiblingsTakesAKeyTwice(Available.Policy policy, int exitCode) {
    server.meta.state.addKeyspaces(
        FakeMeta.keyspace("carts", 1, 10, 99).toBuilder()
            .setAvailable(Available.newBuilder().setPolicy(policy)));
    assertThat(kv(TWICE, "load - --key id --keyspace carts").exitCode()).isEqualTo(exitCode);
  }

  @Test
  void aLastRecordThatHasExpiredWinsToo() {
    kv("key,value,ttl\na,old,\na,gone,-2\n", "load - --last-wins");
    assertThat(server.entries.lastEntry().getValue().getExpiresAtMs())
        .isBetween(1L, System.currentTimeMillis() + 1);
  }
}
