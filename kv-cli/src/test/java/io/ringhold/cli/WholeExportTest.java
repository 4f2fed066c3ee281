package io.ringhold.cli;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.ringhold.api.v1.Entry;
import io.ringhold.tooling.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An export has one state of all its keys, or shows that it has failed.
@Tag("slow")
class WholeExportTest extends WithFakeServer {
  /// One more than a page has.
  private static final int KEYS = 1_001;

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      var key = copyFromUtf8("k" + i);
      server.entries.put(key.toByteArray(), Entry.newBuilder().setKey(key).setValue(key).build());
    }
  }

  @ParameterizedTest
  @CsvSource({"export, true", "export --no-snapshot, false", "export --stale, false"})
  void itReadsASnapshotUnlessThatIsDeclined(String command, boolean readsSnapshot) {
    List<Boolean> pages = new CopyOnWriteArrayList<>();
    server.scanObstacle =
        (request, _) -> {
          pages.add(request.hasSnapshot());
          return null;
        };
    assertThat(kv("", command).out()).hasLineCount(KEYS);
    assertThat(pages).containsOnly(readsSnapshot);
  }

  @Test
  void anAvailableKeyspaceNeedsNoSnapshotUnlessOneIsDemanded() {
    server.scanObstacle =
        (request, _) ->
            request.hasSnapshot()
                ? FakeServer.error(Status.Code.FAILED_PRECONDITION, "WRONG_MODE", "it has none")
                : null;
    assertThat(kv("", "export").out()).hasLineCount(KEYS);
    assertThat(kv("", "export --snapshot").exitCode()).isEqualTo(ExitCode.REFUSED);
  }

  /// Makes the first snapshots fail behind their first page, and returns how many were taken.
  private AtomicInteger failSnapshots(int count, Status.Code code, String reason) {
    var taken = new AtomicInteger();
    server.scanObstacle =
        (request, page) -> {
          if (page == 0 && request.getSnapshot().isEmpty()) {
            taken.incrementAndGet();
            return null;
          }
          return taken.get() <= count ? FakeServer.error(code, reason, "a part is gone") : null;
        };
    return taken;
  }

  @ParameterizedTest
  @CsvSource({"OUT_OF_RANGE, SNAPSHOT_ENDED", "UNAVAILABLE, NO_LEADER"})
  void anExportToAFileBeginsAgain(Status.Code code, String reason) throws IOException {
    AtomicInteger taken = failSnapshots(1, code, reason);
    Path file = directory.resolve("all");

    Run run = kv("", "export " + file + " --format csv --timeout 2s");

    assertThat(run.err()).contains("begins again", "exported 1,001 records");
    assertThat(Files.readAllLines(file)).hasSize(1 + KEYS).doesNotHaveDuplicates();
    assertThat(taken).hasValue(2);
  }

  @Test
  void itBeginsThreeTimesAtMost() {
    AtomicInteger taken = failSnapshots(99, Status.Code.OUT_OF_RANGE, "SNAPSHOT_ENDED");

    Run run = kv("", "export " + directory.resolve("all"));

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("lost its snapshot 3 times", "--no-snapshot");
    assertThat(taken).hasValue(3);
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "export, 1",
    "export --no-snapshot, 0",
    "export --stale --format tsv, 1",
    "export --format csv --columns a, 9"
  })
  void whateverFailsAPipeEndsWithALineThatLoadRefuses(String command, int failingPage) {
    server.scanObstacle =
        (_, page) ->
            page == failingPage
                ? FakeServer.error(Status.Code.PERMISSION_DENIED, "PERMISSION_DENIED", "no")
                : null;

    Run export = kv("", command);
    Run load = kv(export.out(), "load - --dry-run");

    assertThat(export.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(export.out().lines().toList().getLast()).startsWith("\"INCOMPLETE");
    assertThat(load.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(load.err()).contains("the kv export that wrote it failed");
  }

  @Test
  void soDoesAnExportThatReachesNoNode() throws InterruptedException {
    server.stop("node-0");
    assertThat(kv("", "export --timeout 100ms").out()).startsWith("\"INCOMPLETE");
  }
}
