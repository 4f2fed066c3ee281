package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// All sizes are in MiB.
class BackupSpaceLimitTest {
  private long free;
  private long reserve = 256;
  private final CopySpace space = new CopySpace(() -> free << 20, () -> reserve << 20);
  private final BackupSpaceLimit limit = new BackupSpaceLimit(space);
  private final List<String> ended = new ArrayList<>();

  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      delimiter = '|',
      textBlock =
          """
          case                                       | free | reserve | pinned | dead | ends
          there is much room                         | 1280 |     256 | 900000 |    0 | false
          writes would soon be refused               | 1279 |     256 | 900000 |    0 | true
          it keeps a quarter of what is left         |  656 |     256 |    100 |    0 | false
          it keeps more than a quarter               |  655 |     256 |    100 |    0 | true
          writes are refused because of it           |  400 |     456 |     56 |    0 | true
          writes would be refused without it         |  400 |     456 |     55 |    0 | false
          deleted data cannot be freed because of it |  200 |     256 |      0 |   56 | true
          there is no room to free its dead data     |    5 |     256 |      0 |  100 | false
          the disk would fill, far below the reserve |  463 |    9000 |    100 |    0 | true
          the disk would fill, without a reserve     |  463 |       0 |    100 |    0 | true
          it keeps next to nothing at the reserve    |  256 |     256 |     16 |    0 | false
          it keeps next to nothing on a full disk    |    0 |     256 |     16 |    0 | false
          """)
  void aBackupEndsOnlyIfThatHelps(
      String name, long free, long reserve, long pinned, long dead, boolean ends) {
    this.free = free;
    this.reserve = reserve;
    open(0, pinned, dead);
    limit.poll();
    assertThat(ended).as(name).hasSize(ends ? 1 : 0);
  }

  @Test
  void theLargestEndsFirstAndTheOthersGoOnIfThatIsEnough() {
    free = 500;
    open(0, 100, 0);
    open(1, 200, 0);
    open(2, 0, 0);
    limit.poll();
    assertThat(ended)
        .singleElement()
        .asString()
        .contains(
            "shard 1 was ended",
            "kept 200 MiB",
            "500 MiB free",
            "No data is lost",
            "enlarge the disk");
  }

  @Test
  void manySmallOnesAddUp() {
    free = 456;
    for (int shard = 0; shard < 10; shard++) {
      open(shard, 10, 0);
    }
    limit.poll();
    assertThat(ended).hasSize(4);
  }

  @Test
  void aTableOfTwoBackupsCountsOnceAndIsFreedOnlyByBoth() {
    free = 656;
    open(0, 100, 0);
    open(0, 100, 0);
    limit.poll();
    assertThat(ended).isEmpty();
    free = 655;
    limit.poll();
    assertThat(ended).hasSize(2);
  }

  @Test
  void aBackupEndsForACopyThatWouldFitWithoutIt() {
    free = 10_256;
    open(0, 5_000, 0);
    refuseCopy(15_001);
    assertThat(ended).isEmpty();
    refuseCopy(15_000);
    assertThat(ended).hasSize(1);
  }

  private void refuseCopy(long size) {
    assertThatThrownBy(() -> space.require(new CopySpace.Need(size << 20, size << 20), false))
        .isInstanceOf(CopySpace.NoRoom.class);
    limit.poll();
  }

  private void open(int shard, long pinned, long dead) {
    limit.add(
        new BackupSpaceLimit.Backup() {
          @Override
          public BackupSpaceLimit.Pinned pinned() {
            return new BackupSpaceLimit.Pinned(
                shard, Map.of(new UUID(0, shard), pinned << 20), dead << 20);
          }

          @Override
          public void end(String reason) {
            ended.add(reason);
          }
        });
  }
}
