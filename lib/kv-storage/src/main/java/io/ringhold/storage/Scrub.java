package io.ringhold.storage;

import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Verifies the checksums of all tables slowly and continually, so that bit rot is found while the
/// other replicas are still intact.
///
/// A round reads the tables that are there when it begins. Newer ones wait for the next round, or a
/// shard that is written to would keep it from all others.
final class Scrub {
  /// The rate at which the scrub reads tables: about a terabyte in three days.
  private static final long BYTES_PER_SECOND = 4 << 20;

  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

  /// The pause after all tables are verified, or a small store would be reread every few seconds.
  private static final Duration REST = Duration.ofMinutes(1);

  private record Unread(Shard shard, Table table) {}

  private final Collection<Shard> shards;

  private final Queue<Unread> unread = new ArrayDeque<>();

  Scrub(Collection<Shard> shards) {
    this.shards = shards;
  }

  /// Verifies the next table, and fails its shard if the table is damaged.
  ///
  /// @return how long to wait before the next step
  Duration step() {
    if (unread.isEmpty()) {
      shards.forEach(this::add);
    }
    while (!unread.isEmpty()) {
      long bytes = read(unread.remove());
      if (bytes > 0 && !unread.isEmpty()) {
        var pause = Duration.ofMillis(bytes * 1_000 / BYTES_PER_SECOND);
        return pause.compareTo(PAUSE_MIN) < 0 ? PAUSE_MIN : pause;
      }
    }
    return REST;
  }

  private void add(Shard shard) {
    var version = retained(shard);
    if (version != null) {
      version.tables().forEach(table -> unread.add(new Unread(shard, table)));
      version.release();
    }
  }

  /// Verifies one table out of turn, if the shard still has it. Damage fails the shard.
  static void verify(Shard shard, String fileName) {
    var version = retained(shard);
    if (version != null) {
      var found = version.tables().filter(one -> one.info().fileName().equals(fileName)).findAny();
      version.release();
      found.ifPresent(table -> read(new Unread(shard, table)));
    }
  }

  /// Verifies a table and returns its size. Returns 0 if the table is gone, its shard is not open,
  /// or the check fails, which also fails the shard.
  private static long read(Unread next) {
    var shard = next.shard();
    var table = next.table();
    if (!shard.isOpen() || !table.tryRetainLive()) {
      return 0;
    }
    try {
      table.check();
      return table.info().bytes();
    } catch (IOException e) {
      return failed(shard, StorageException.of(e, rereading(shard)));
    } catch (RuntimeException e) {
      // This is a bug, but it must not end the scrub of the other shards.
      return failed(shard, new StorageException.Failed(rereading(shard), e));
    } finally {
      table.release();
    }
  }

  /// Retains and returns the shard's current version, or null if the shard is closed or has failed.
  private static @Nullable Version retained(Shard shard) {
    try {
      return shard.isOpen() ? shard.retainedVersion() : null;
    } catch (StorageException.Closed _) {
      return null;
    }
  }

  private static String rereading(Shard shard) {
    return "reading all of shard " + shard.name() + " again";
  }

  private static long failed(Shard shard, StorageException why) {
    if (shard.isOpen()) {
      shard.fail(why);
    }
    return 0;
  }
}
