package io.ringhold.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.storage.entry.Span;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.memtable.Memtable;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SubcompactionTest {
  private static final Path DIRECTORY = Path.of("/data");

  private final MemoryFileSystem files = new MemoryFileSystem();
  private final AtomicLong numbers = new AtomicLong();
  private final List<Long> told = new ArrayList<>();
  private final List<Runnable> busyPool = new ArrayList<>();
  private final TableOutput output =
      new TableOutput(
          files, DIRECTORY, () -> 100, 1 << 20, numbers::incrementAndGet, () -> false, told::add);

  @Test
  void theCallerWritesWhatABusyPoolDoesNotAndNobodyWritesItAgain() throws IOException {
    assertThat(writeAll(table(), table())).hasSize(2);
    assertThat(busyPool).hasSize(1);
    busyPool.forEach(Runnable::run);
    assertThat(files.list(DIRECTORY)).hasSize(2);
  }

  @Test
  void allBytesAreToldWhileTheyAreWritten() throws IOException {
    long bytes = writeAll(table()).getFirst().bytes();
    assertThat(told).hasSize(2);
    assertThat(told.getFirst() + told.getLast()).isEqualTo(bytes);
  }

  @Test
  void aSliceThatIsGivenUpTakesTheTablesOfTheOthersWithIt() throws IOException {
    for (var why : List.of(new NoSpaceException("full"), new CancelledException())) {
      assertThatThrownBy(() -> writeAll(table(), failing(why), table())).isSameAs(why);
      assertThat(files.list(DIRECTORY)).isEmpty();
    }
    assertThat(numbers).as("tables begun").hasValue(2);
  }

  @Test
  void aFullDiskDoesNotHideAFailedSync() {
    var full = new NoSpaceException("full");
    var broken = new IOException("sync");
    var overtaken =
        new Subcompaction(() -> {
          busyPool.forEach(Runnable::run);
          throw full;
        });
    assertThatThrownBy(() -> writeAll(overtaken, failing(broken))).isSameAs(broken);
  }

  private List<TableInfo> writeAll(Subcompaction... slices) throws IOException {
    files.createDirectories(DIRECTORY);
    return Subcompaction.writeAll(List.of(slices), busyPool::add, output);
  }

  private Subcompaction table() {
    var memtable = new Memtable();
    memtable.put(new byte[1], 1, new byte[300_000]);
    return new Subcompaction(
        () -> output.write(memtable.cursor(Span.all(), Long.MAX_VALUE), List.of(), false, 0));
  }

  private static Subcompaction failing(IOException why) {
    return new Subcompaction(() -> {
      throw why;
    });
  }
}
