package io.ringhold.server.membership;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.disk.DiskMarks;
import io.ringhold.server.request.KeyspaceResolver;
import io.ringhold.server.time.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The clock stands still in all tests, because nothing may depend on it.
class DiskRollbackDetectorTest {
  private final Random random = new Random(1);

  @TempDir Path root;

  private record Node(String id, DiskMarks marks, DiskRollbackDetector detector) {
    void meet(Node other) {
      other.detector.compare(id, detector.reportFor(other.id));
      detector.compare(other.id, other.detector.reportFor(id));
    }
  }

  private Node start(String id) throws Exception {
    Path home = Files.createDirectories(root.resolve(id));
    DiskMarks marks = DiskMarks.under(home, InstantSource.fixed(Instant.EPOCH), random);
    marks.advance();
    return new Node(id, marks, new DiskRollbackDetector(id, marks));
  }

  /// Copies the disk a, lets b store one later mark of it, and puts the copy back.
  private void setBack() throws Exception {
    Node a = start("a");
    Node b = start("b");
    Files.copy(root.resolve("a/marks"), root.resolve("copy"));
    a.marks.advance();
    a.meet(b);
    b.marks.advance();
    Files.copy(root.resolve("copy"), root.resolve("a/marks"), REPLACE_EXISTING);
  }

  @Test
  void aNodeIsClearedOnlyByThoseThatItHasMet() throws Exception {
    Node a = start("a");
    assertThat(a.detector.isClearedAmong(List.of("a", "b", "c"))).isFalse();

    a.meet(start("b"));
    a.detector.compare("c", start("c").detector.reportFor("another disk"));

    assertThat(a.detector.isClearedBy("b")).isTrue();
    assertThat(a.detector.isClearedBy("c")).isFalse();
    assertThat(a.detector.isClearedAmong(List.of("a", "b", "c"))).isTrue();
    assertThat(a.detector.isClearedAmong(List.of("a", "c", "d"))).isFalse();
  }

  @Test
  void aCopyThatIsRefusedDoesNotMakeTheOriginalLookSetBack() throws Exception {
    setBack();
    Node witness = start("b");
    DiskMarks copy = DiskMarks.under(root.resolve("a"), InstantSource.fixed(Instant.EPOCH), random);
    var copied = copy.history();
    var detector = new DiskRollbackDetector("a", copy);
    var nodes =
        Stream.of("a", "b")
            .map(id -> new InitialCluster.Entry(id, id, id + ":1", id + ":2", ""))
            .toList();
    var state =
        new InitialCluster("c", "id", 1, 2, nodes)
            .firstState(KeyspaceResolver.DEFAULT)
            .withFeatureLevel(Feature.DISK_MARKS.level());
    DiskMarkExchange.Rpc rpc =
        (_, _) -> CompletableFuture.completedFuture(witness.detector.reportFor("a"));

    try (var exchange = new DiskMarkExchange("a", copy, detector, () -> state, rpc)) {
      exchange.start(Timing.PRODUCTION);
    }

    assertThat(detector.finding()).isDone();
    assertThat(copy.history()).isEqualTo(copied);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void anOlderCopyIsFoundHoweverOftenItHasRunAlone(int runs) throws Exception {
    setBack();
    for (int run = 0; run < runs; run++) {
      start("a").marks.advance();
    }
    Node a = start("a");
    a.meet(start("c"));

    a.meet(start("b"));

    assertThat(a.detector.finding())
        .isCompletedWithValueMatching(note -> note.witness().equals("b"));
    assertThat(a.detector.isClearedBy("b")).isFalse();
    assertThat(a.detector.isClearedBy("c")).isFalse();
    assertThat(a.detector.isClearedAmong(List.of("a", "b", "c"))).isFalse();
  }

  @Test
  void aCopyFromBeforeTheFirstMarkIsFound() throws Exception {
    setBack();
    Files.delete(root.resolve("a/marks"));
    Node a = start("a");

    a.meet(start("b"));

    assertThat(a.detector.finding()).isDone();
  }

  @Test
  void aWitnessThatHasForgottenIsCaughtClearingTheCopy() throws Exception {
    setBack();
    Files.delete(root.resolve("b/marks"));
    Node a = start("a");

    a.meet(start("b"));

    assertThat(a.detector.isClearedBy("b")).isTrue();
  }

  @Test
  void anAcceptedCopyIsClearedAndTheNextRestoreIsFoundAgain() throws Exception {
    setBack();
    Node b = start("b");
    start("a").marks.forgetUpTo(b.marks.lastOf("a").orElseThrow().run());
    Node accepted = start("a");
    accepted.meet(b);
    assertThat(accepted.detector.isClearedBy("b")).isTrue();

    Files.copy(root.resolve("copy"), root.resolve("a/marks"), REPLACE_EXISTING);
    Node again = start("a");
    again.meet(b);
    assertThat(again.detector.finding()).isDone();
  }

  @Test
  void aMarkThatCouldNotBeWrittenIsNotReported() throws Exception {
    Node a = start("a");
    Node b = start("b");
    Path obstacle = Files.createDirectories(root.resolve("a/marks.new/obstacle"));
    assertThatIOException().isThrownBy(a.marks::advance);
    a.meet(b);
    Files.delete(obstacle);

    Node restarted = start("a");
    restarted.meet(b);

    assertThat(restarted.detector.isClearedBy("b")).isTrue();
  }

  @Test
  void crashesNeverLookLikeItEvenToANodeThatWasAwayForLong() throws Exception {
    Node away = start("away");
    Node near = start("near");
    start("a").meet(away);
    for (int crash = 0; crash < 120; crash++) {
      Node a = start("a");
      a.meet(crash < 119 ? near : away);
      assertThat(a.detector.finding()).as("after crash %d", crash).isNotDone();
    }
  }
}
