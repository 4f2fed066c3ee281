package io.ringhold.verify.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.backup.Backup;
import io.ringhold.backup.BackupException;
import io.ringhold.backup.BackupRate;
import io.ringhold.backup.Bucket;
import io.ringhold.backup.LogShipper;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.client.KvClientOptions;
import io.ringhold.client.KvException;
import io.ringhold.verify.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Backs up and ships the log during the faults, then restores the accounts at random times.
final class RestoreWorkload implements AutoCloseable {
  /// The backup's encryption key. It is no secret, so `kv backup` can inspect a failed run's data.
  private static final String KEY = "the-key-of-every-repository-of-kv-verify";

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CATCH_UP_TIME_MAX = Duration.ofMinutes(1);
  private static final int TRIES_PER_RESTORE = 5;

  /// Servers that have just started can miss a deadline, and a short run has no time for a retry
  /// once its faults have begun.
  private static final int TRIES_OF_FIRST_BACKUP = 3;

  /// The text by which a restore error is recognized as a gap in the archived log, not as damage.
  private static final String GAP = "ends earlier or has a gap";

  /// @param steps one for each moment that was tried; those in gaps have failed
  record Restores(List<TxnRecord> steps, List<Violation> violations, List<String> voidReasons) {}

  private final KvClientOptions cluster;
  private final Path directory;
  private final Repository repository;
  private final Consumer<String> progress;
  private final Semaphore gaps = new Semaphore(0);
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean running = true;
  private volatile Instant shippedUntil = Instant.EPOCH;
  private volatile String lastError = "none";

  RestoreWorkload(KvClientOptions cluster, Path directory, Consumer<String> progress)
      throws IOException {
    this.cluster = cluster;
    this.directory = Files.createDirectories(directory);
    this.progress = progress;
    repository =
        new Repository(Bucket.at(directory.resolve("repository").toString(), Map.of()), KEY);
  }

  /// Starts shipping the log, and returns after a full backup, or after a few failed attempts. A
  /// background thread makes another backup if they all failed, and after each gap in the log.
  void start() throws InterruptedException {
    threads.add(Thread.ofVirtual().name("log").start(() -> repeat(this::ship)));
    boolean hasBackup = false;
    for (int tries = 0; !hasBackup && tries < TRIES_OF_FIRST_BACKUP; tries++) {
      hasBackup = succeeds(this::backUp);
    }
    if (!hasBackup) {
      gaps.release();
    }
    threads.add(Thread.ofVirtual().name("backup").start(() -> repeat(this::backUpAfterGap)));
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private void repeat(Work work) {
    try {
      while (running) {
        var _ = succeeds(work);
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException _) {
      // Stopped.
    }
  }

  private boolean succeeds(Work work) throws InterruptedException {
    try {
      work.run();
      return true;
    } catch (IOException | BackupException | KvException e) {
      if (running) {
        lastError = String.valueOf(e.getMessage());
      }
      return false;
    }
  }

  private void backUp() throws IOException, InterruptedException {
    var _ = Backup.create(cluster, repository, new BackupRate.Fixed(0), _ -> {});
  }

  private void backUpAfterGap() throws InterruptedException {
    gaps.acquire();
    if (!succeeds(this::backUp)) {
      gaps.release();
    }
  }

  /// Copies the cluster's new log entries to the backup repository every second, until stopped.
  private void ship() throws IOException, InterruptedException {
    try (var shipper = new LogShipper(cluster, repository, this::gap)) {
      repeat(() -> {
        LogShipper.Shipped shipped;
        do {
          shipped = shipper.ship();
          shippedUntil = shipped.until();
        } while (shipped.more());
      });
    }
  }

  private void gap(String warning) {
    progress.accept(warning);
    if (gaps.availablePermits() == 0) {
      gaps.release();
    }
  }

  /// Waits up to a minute until the log is archived up to the present, and stops the threads.
  void finish() throws InterruptedException {
    Instant end = Instant.now();
    while (shippedUntil.isBefore(end) && Instant.now().isBefore(end.plus(CATCH_UP_TIME_MAX))) {
      Thread.sleep(PAUSE);
    }
    stop();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /// Reads the bank accounts from the backup and the archived log at `wanted` random times between
  /// the first backup and `end`. If the log has a gap at such a time, it tries another time. It
  /// stops early when `goesOn` returns false.
  Restores restore(String keyspace, int wanted, Instant end, Random random, BooleanSupplier goesOn)
      throws IOException, InterruptedException {
    var restores = new Restores(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    long endMs = end.toEpochMilli();
    long beginMs =
        repository.list().stream().mapToLong(b -> b.takenAt().toEpochMilli()).min().orElse(endMs);
    int done = 0;
    for (int tries = 0; tries < TRIES_PER_RESTORE * wanted; tries++) {
      if (done == wanted || beginMs >= endMs || !goesOn.getAsBoolean()) {
        break;
      }
      Instant at = Instant.ofEpochMilli(random.nextLong(beginMs, endMs));
      progress.accept("restoring moment %d of %d: %s".formatted(done + 1, wanted, at));
      try {
        TxnRecord step = restore(keyspace, at);
        restores.steps.add(step);
        done += step.isAcknowledged() ? 1 : 0;
      } catch (BackupException e) {
        restores.violations.add(
            new Violation("restores", at.toString(), "it cannot be rebuilt: " + e, List.of()));
        break;
      }
    }
    if (done < wanted) {
      restores.voidReasons.add(
          "only %d of %d moments were restored, and %d were in gaps of the log; the last error of backup or log: %s"
              .formatted(done, wanted, restores.steps.size() - done, lastError));
    }
    return restores;
  }

  private TxnRecord restore(String keyspace, Instant at) throws IOException, InterruptedException {
    var draft = new TxnRecordBuilder();
    draft.note = at.toString();
    try (var replay = Replay.of(repository, new Replay.Moment(null, at), directory, _ -> {})) {
      replay.read(
          keyspace,
          TxnBankWorkload.PREFIX,
          (key, value) -> draft.reads.put(new String(key, UTF_8), TxnRecord.numbers(value)));
    } catch (BackupException e) {
      if (!String.valueOf(e.getMessage()).contains(GAP)) {
        throw e;
      }
      draft.outcome = TxnRecord.Outcome.FAILED;
    }
    return draft.end(TxnRecord.Kind.RESTORE);
  }

  private void stop() {
    running = false;
    threads.forEach(Thread::interrupt);
  }

  @Override
  public void close() {
    stop();
    repository.close();
  }
}
