package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.log.LogRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailRepairTest {
  private static final int PADDING_BYTES = 4096;
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;
  private Path segment;
  private byte[] sound;
  private Random random;

  /// Where each record begins, and where the last one ends.
  private final List<Integer> ends = new ArrayList<>();

  @BeforeEach
  void someRecordsAndTheZerosBehindThem() throws IOException {
    segment = directory.resolve("log_inprogress_0");
    long seed = Long.getLong("ringhold.seed", new Random().nextLong());
    System.out.println("LogTailRepairTest seed=" + seed);
    random = new Random(seed);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(HEADER);
    for (int i = 0; i < 12; i++) {
      ends.add(out.size());
      out.writeBytes(record(random, i, 60 + random.nextInt(160)));
    }
    ends.add(out.size());
    out.writeBytes(new byte[PADDING_BYTES]);
    sound = out.toByteArray();
  }

  private static byte[] record(Random random, int index, int bytes) throws IOException {
    byte[] data = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      data[i] = (byte) (1 + random.nextInt(255));
    }
    return LogRecords.record(3, index, data);
  }

  /// The bytes that are cut when nothing is known of what was synced.
  private long repair() throws IOException {
    return LogTailRepair.repair(segment, 0, -1).torn();
  }

  @Test
  void aSoundLogIsLeftAlone() throws IOException {
    assertRefusedOrSound(sound);
  }

  @Test
  void aTailThatEndsAtAnyByteIsCutBehindTheLastWholeRecord() throws IOException {
    int begin = ends.get(ends.size() - 2);
    int end = ends.getLast();
    // What differs from a whole record in one bit may be just that.
    int whole = end;
    while (Integer.bitCount(bitsBehind(whole - 1, end)) <= 1) {
      whole--;
    }
    for (int at = begin + 1; at < whole; at++) {
      byte[] torn = sound.clone();
      Arrays.fill(torn, at, torn.length, (byte) 0);
      Files.write(segment, torn);
      assertThat(repair()).as("torn at %d", at).isPositive();
      assertThat(Files.readAllBytes(segment)).isEqualTo(Arrays.copyOf(sound, begin));
      // And a file that really ends there.
      Files.write(segment, Arrays.copyOf(sound, at));
      assertThat(repair()).as("cut at %d", at).isPositive();
      assertThat(Files.readAllBytes(segment)).isEqualTo(Arrays.copyOf(sound, begin));
    }
  }

  private int bitsBehind(int from, int end) {
    int bits = 0;
    for (int at = from; at < end; at++) {
      bits = bits << 8 | (sound[at] & 0xff);
    }
    return bits;
  }

  @Test
  void theLastBitOfAChecksumIsNoTail() throws IOException {
    byte[] damaged = sound.clone();
    int last = ends.getLast() - 1;
    damaged[last] = 0;
    boolean oneBit = Integer.bitCount(sound[last] & 0xff) <= 1;
    Files.write(segment, damaged);
    assertThat(repair() == 0).isEqualTo(oneBit);
  }

  @Test
  void aLastBatchOfWhichASectorIsMissingIsCut() throws IOException {
    byte[] torn = sound.clone();
    int begin = lastBeginningASectorBeforeTheEnd();
    int sector = (begin / 512 + 1) * 512;
    Arrays.fill(torn, begin, sector, (byte) 0);
    // Records behind it are gone as well: with a valid one, this would not be a tail.
    ends.stream()
        .filter(end -> end >= sector && end < ends.getLast())
        .forEach(end -> torn[end] = 0);
    Files.write(segment, torn);
    assertThat(repair()).isPositive();
    assertThat(Files.readAllBytes(segment)).isEqualTo(Arrays.copyOf(sound, begin));
  }

  private int lastBeginningASectorBeforeTheEnd() {
    return ends.stream()
        .filter(end -> end + 512 < ends.getLast())
        .reduce((_, last) -> last)
        .orElseThrow();
  }

  @Test
  void aFlippedBitAnywhereIsNotRepaired() throws IOException {
    for (int at = 8; at < ends.getLast(); at++) {
      // All of each length and tag, one of each other byte.
      int place = at;
      boolean frame = ends.stream().anyMatch(begin -> place >= begin && place < begin + 3);
      for (int bit = frame ? 0 : at % 8; bit < 8; bit += frame ? 1 : 8) {
        byte[] damaged = sound.clone();
        damaged[at] ^= (byte) (1 << bit);
        assertRefusedOrSound(damaged);
      }
    }
  }

  @Test
  void aHoleBeforeAValidRecordIsNotRepaired() throws IOException {
    byte[] damaged = sound.clone();
    Arrays.fill(damaged, ends.get(2), ends.get(4), (byte) 0);
    assertRefusedOrSound(damaged);
  }

  @Test
  void aFlippedBitInAnEntryWithASectorOfZerosIsNotRepaired() throws IOException {
    byte[] value = new byte[1_500];
    Arrays.fill(value, 0, 100, (byte) 7);
    byte[] log = log(List.of(LogRecords.record(3, 0, value)));
    for (int bit = 0; bit < 8 * (log.length - PADDING_BYTES - HEADER.length); bit++) {
      byte[] damaged = log.clone();
      damaged[HEADER.length + bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(LogTailRepair.examine(damaged, 0, -1).torn()).as("bit %d", bit).isZero();
    }
  }

  @Test
  void whicheverSectorsOfTheLastBatchAreLostWhatWasSyncedStaysAndTheLogCanBeRead()
      throws IOException {
    for (int history = 0; history < 300; history++) {
      History log = new History(random);
      int first = log.synced / LogRecords.SECTOR_BYTES;
      int last = (log.bytes.length - PADDING_BYTES - 1) / LogRecords.SECTOR_BYTES;
      for (int sector = first; sector <= last; sector++) {
        byte[] torn = log.bytes.clone();
        LogRecords.loseSector(torn, sector, log.synced);
        assertMended(log, torn);
        for (int other = first; other <= last; other++) {
          if (random.nextBoolean()) {
            LogRecords.loseSector(torn, other, log.synced);
          }
        }
        assertMended(log, torn);
      }
    }
  }

  /// The sync of a large entry also grows the file, so a power cut may leave it at any length.
  @Test
  void aFileThatEndsAnywhereInTheLastBatchKeepsWhatWasSyncedAndCanBeRead() throws IOException {
    for (int history = 0; history < 3_000; history++) {
      History log = new History(random);
      byte[] torn = Arrays.copyOf(log.bytes, random.nextInt(log.synced, log.ends.getLast()));
      for (int sector = 0; sector <= torn.length / LogRecords.SECTOR_BYTES; sector++) {
        if (random.nextInt(4) == 0) {
          LogRecords.loseSector(torn, sector, log.synced);
        }
      }
      assertMended(log, torn);
    }
  }

  private static void assertMended(History log, byte[] torn) {
    long known = log.random.nextLong(-1, log.syncedEntries);
    LogTailRepair.Tail tail = LogTailRepair.examine(torn, 0, known);
    assertThat(tail.last()).isGreaterThanOrEqualTo(log.syncedEntries - 1L);
    boolean rest = false;
    for (int at = tail.end(); at < torn.length; at++) {
      rest |= torn[at] != 0;
    }
    if (!rest) {
      assertThat(tail.torn()).isZero();
    } else if (tail.torn() == 0) {
      // By chance what is left of a torn record can look like a flipped bit.
      assertThat(isOneBitFromWhole(torn, tail)).as("%d of %d", tail.last(), log.entries).isTrue();
    }
  }

  private static boolean isOneBitFromWhole(byte[] log, LogTailRepair.Tail tail) {
    for (int bit = 8 * tail.end(); bit < 8 * log.length; bit++) {
      byte[] flipped = log.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      if (LogTailRepair.examine(flipped, 0, -1).last() > tail.last()) {
        return true;
      }
    }
    return false;
  }

  @Test
  void aSectorOfWhatWasSyncedIsNeverTakenForATornOne() throws IOException {
    for (int history = 0; history < 300; history++) {
      History log = new History(random);
      for (int sector = 0; sector * LogRecords.SECTOR_BYTES < log.synced; sector++) {
        byte[] damaged = log.bytes.clone();
        LogRecords.loseSector(damaged, sector, HEADER.length);
        // It is known, or so many entries follow that one sync cannot have been for all.
        long known = log.syncedEntries - 1L;
        LogTailRepair.Tail tail = LogTailRepair.examine(damaged, 0, known);
        if (tail.last() < known) {
          assertThat(tail.torn()).isZero();
        }
        if (tail.last() + 1 + sectorful(log, sector) + RaftSettings.ENTRIES_PER_SYNC_MAX
            < log.entries) {
          assertThat(LogTailRepair.examine(damaged, 0, -1).torn()).isZero();
        }
      }
    }
  }

  /// Entries that a sector has a part of, at most.
  private static long sectorful(History log, int sector) {
    int begin = sector * LogRecords.SECTOR_BYTES;
    return log.ends.stream()
            .filter(end -> end > begin && end < begin + LogRecords.SECTOR_BYTES)
            .count()
        + 1;
  }

  /// Batches of entries, of which the last one was not synced when the power went.
  private static final class History {
    final Random random;
    final List<Integer> ends = new ArrayList<>();
    final byte[] bytes;
    int entries;
    int synced = HEADER.length;
    int syncedEntries;

    History(Random random) throws IOException {
      this.random = random;
      List<byte[]> records = new ArrayList<>();
      int end = HEADER.length;
      for (int batch = random.nextInt(5); batch >= 0; batch--) {
        synced = end;
        syncedEntries = entries;
        for (int i = random.nextInt(RaftSettings.ENTRIES_PER_SYNC_MAX); i >= 0; i--) {
          byte[] record =
              record(random, entries++, random.nextInt(random.nextInt(5) == 0 ? 3_000 : 200));
          records.add(record);
          end += record.length;
          ends.add(end);
        }
      }
      bytes = log(records);
    }
  }

  private static byte[] log(List<byte[]> records) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(HEADER);
    records.forEach(out::writeBytes);
    out.writeBytes(new byte[PADDING_BYTES]);
    return out.toByteArray();
  }

  private void assertRefusedOrSound(byte[] log) throws IOException {
    // Without anything to cut the file stays as it is.
    assertThat(LogTailRepair.examine(log, 0, -1).torn()).isZero();
  }
}
