package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.backup.BulkWriter.Limits;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BulkWriterTest {
  private static final Limits IN_ORDER = new Limits(1, 2, 10, 100);

  private final LinkedBlockingQueue<List<Integer>> batches = new LinkedBlockingQueue<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  private static void write(BulkWriter<Integer> writer, int count, long bytes)
      throws InterruptedException {
    for (int item = 0; item < count; item++) {
      assertThat(writer.add(0, item, bytes)).isTrue();
    }
    writer.finish();
  }

  @Test
  void aLaneKeepsTheOrderOfItsItems() throws Exception {
    write(new BulkWriter<>(1, IN_ORDER, batches::add, failures::add), 1_000, 1);
    assertThat(batches).allMatch(batch -> batch.size() <= 10);
    assertThat(batches.stream().flatMap(List::stream))
        .containsExactlyElementsOf(IntStream.range(0, 1_000).boxed().toList());
  }

  @Test
  void anItemThatIsLargerThanAllLimitsGoesAlone() throws Exception {
    write(new BulkWriter<>(1, IN_ORDER, batches::add, failures::add), 2, 1L << 30);
    assertThat(batches).containsExactly(List.of(0), List.of(1));
  }

  @Test
  void aBatchThatIsNotFullIsStoredBeforeTheEnd() throws Exception {
    try (var writer = new BulkWriter<Integer>(2, IN_ORDER, batches::add, failures::add)) {
      writer.add(1, 7, 1);
      assertThat(batches.take()).containsExactly(7);
    }
  }

  @Test
  void severalBatchesOfALaneAreUnderWayAtOnce() throws Exception {
    var together = new CountDownLatch(4);
    BulkWriter.Store<Integer> store =
        batch -> {
          together.countDown();
          together.await();
          batches.add(batch);
        };
    write(new BulkWriter<>(1, new Limits(4, 1, 10, 100), store, failures::add), 1_000, 1);
    assertThat(batches.stream().flatMap(List::stream)).hasSize(1_000).doesNotHaveDuplicates();
  }

  @Test
  void afterAFailureNothingIsTakenAndNoBatchBegins() throws Exception {
    BulkWriter.Store<Integer> store =
        _ -> {
          throw new IllegalStateException("no leader");
        };
    var writer = new BulkWriter<>(1, IN_ORDER, store, failures::add);
    int taken = 0;
    while (writer.add(0, taken, 1)) {
      taken++;
    }
    writer.finish();
    assertThat(taken).isLessThanOrEqualTo(30);
    assertThat(failures).hasSize(1);
  }
}
