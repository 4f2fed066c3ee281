package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AdminGrpc.AdminBlockingStub;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Copies missing checkpoint files to the repository and fetches digests, from all nodes at once.
final class CheckpointUploader {
  /// The number of files copied from a node at once. Even on few processors, one can be read while
  /// another is encrypted and a third is synced.
  static final int FILES_PER_NODE = Math.clamp(Runtime.getRuntime().availableProcessors(), 3, 8);

  private static final int CALL_MINUTES_MAX = 10;

  private final Repository repository;
  private final TableReuse reuse;
  private final BackupThrottle throttle;
  private final Consumer<String> progress;
  private final Map<Integer, ByteString> digests = new ConcurrentHashMap<>();
  private final AtomicLong begunFiles = new AtomicLong();
  private final AtomicLong uploadedBytes = new AtomicLong();
  private int allFiles;

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  /// @param left counts the tasks of the shard that have not ended
  private record Task(HeldCheckpoint shard, AtomicInteger left, Work work) {
    Task {
      left.incrementAndGet();
    }
  }

  CheckpointUploader(
      Repository repository, TableReuse reuse, BackupThrottle throttle, Consumer<String> progress) {
    this.repository = repository;
    this.reuse = reuse;
    this.throttle = throttle;
    this.progress = progress;
  }

  /// Uploads the checkpoint files that the repository lacks, and adds each shard's digest and the
  /// uploaded size to the manifest. It releases each shard as soon as it has all of it.
  ///
  /// @param manifest has the checkpoints of `shards` in the same order, with the names of objects
  /// @param failed hears of a shard whose node has failed a call
  void run(
      AdminRpcClient nodes,
      List<HeldCheckpoint> shards,
      Manifest.Builder manifest,
      Consumer<HeldCheckpoint> failed)
      throws IOException, InterruptedException {
    Set<String> planned = new HashSet<>();
    BackupThrottle ofDigests = throttle.forDigests();
    List<Callable<Boolean>> workers = new ArrayList<>();
    var byAddress = shards.stream().collect(Collectors.groupingBy(HeldCheckpoint::address));
    for (var source : byAddress.entrySet()) {
      AdminBlockingStub node = nodes.at(source.getKey());
      Queue<Task> toCopy = new ConcurrentLinkedQueue<>();
      Queue<Task> toDigest = new ConcurrentLinkedQueue<>();
      for (HeldCheckpoint shard : source.getValue()) {
        var left = new AtomicInteger();
        toDigest.add(new Task(shard, left, () -> digest(node, shard, ofDigests)));
        ShardCheckpoint named = manifest.getCheckpoints(shards.indexOf(shard));
        for (ShardCheckpoint.File file : named.getFilesList()) {
          String name = ObjectNames.of(manifest.getId(), named, file);
          if (planned.add(name)) {
            toCopy.add(new Task(shard, left, () -> provide(node, shard, file, name)));
          }
        }
      }
      allFiles += toCopy.size();
      workers.add(worker(toDigest, failed));
      workers.addAll(Collections.nCopies(FILES_PER_NODE, worker(toCopy, failed)));
    }
    runUntilOneFails(workers);
    shards.forEach(shard -> manifest.addDigests(requireNonNull(digests.get(shard.shard()))));
    manifest.setUploadedBytes(manifest.getUploadedBytes() + uploadedBytes.get());
  }

  private static Callable<Boolean> worker(Queue<Task> tasks, Consumer<HeldCheckpoint> failed) {
    return () -> {
      while (tasks.poll() instanceof Task(var shard, var left, var work)) {
        try {
          work.run();
        } catch (StatusRuntimeException e) {
          // The first failure interrupts the other calls, whose nodes are not to blame.
          if (!Thread.currentThread().isInterrupted()) {
            failed.accept(shard);
          }
          throw AdminRpcClient.failure(shard.address(), e);
        }
        if (left.decrementAndGet() == 0) {
          shard.release();
        }
      }
      return true;
    };
  }

  /// Runs the workers on platform threads, because an fsync would block a virtual thread's carrier.
  private static void runUntilOneFails(List<Callable<Boolean>> workers)
      throws IOException, InterruptedException {
    try (var threads = Executors.newCachedThreadPool()) {
      var ended = new ExecutorCompletionService<Boolean>(Context.currentContextExecutor(threads));
      try {
        for (Callable<Boolean> worker : workers) {
          var _ = ended.submit(worker);
        }
        for (int i = 0; i < workers.size(); i++) {
          var _ = ended.take().get();
        }
      } catch (ExecutionException e) {
        Throwable cause = requireNonNull(e.getCause());
        Throwables.throwIfUnchecked(cause);
        throw new IOException(cause.getMessage(), e);
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private void provide(
      AdminBlockingStub node, HeldCheckpoint shard, ShardCheckpoint.File file, String name)
      throws IOException, InterruptedException {
    say(
        "shard %d: copying from %s, file %d of %d in all"
            .formatted(shard.shard(), shard.node(), begunFiles.incrementAndGet(), allFiles));
    if (!reuse.canReuse(name, file.getBytes())) {
      throttle.run(
          file.getBytes(),
          () -> {
            repository.write(name, out -> read(node, shard, file, out));
            return file.getBytes();
          });
      reuse.uploaded(name);
      uploadedBytes.addAndGet(file.getBytes());
    }
  }

  private static void read(
      AdminBlockingStub node, HeldCheckpoint shard, ShardCheckpoint.File file, OutputStream out)
      throws IOException {
    var request =
        ReadBackupFileRequest.newBuilder()
            .setCheckpoint(shard.checkpoint().getId())
            .setFile(file.getName())
            .build();
    var pieces = node.withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES).readBackupFile(request);
    long bytes = 0;
    while (pieces.hasNext()) {
      ByteString piece = pieces.next().getPiece();
      piece.writeTo(out);
      bytes += piece.size();
    }
    if (bytes != file.getBytes()) {
      throw Status.UNAVAILABLE
          .withDescription("it has sent only a part of " + file.getName())
          .asRuntimeException();
    }
  }

  private void digest(AdminBlockingStub node, HeldCheckpoint shard, BackupThrottle ofDigests)
      throws IOException, InterruptedException {
    if (!shard.checkpoint().getDigestOnRequest()) {
      say("shard %d: waiting for its digest".formatted(shard.shard()));
      digests.put(shard.shard(), shard.call().next().getDigest());
    }
    var request =
        DigestBackupRequest.newBuilder()
            .setCheckpoint(shard.checkpoint().getId())
            .setAfterVersion(shard.checkpoint().getDigestAfterVersion())
            .build();
    for (int part = 1; !digests.containsKey(shard.shard()); part++) {
      if (begunFiles.get() == allFiles) {
        say("shard %d: computing part %d of its digest".formatted(shard.shard(), part));
      }
      ofDigests.run(
          0,
          () -> {
            var done =
                node.withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES).digestBackup(request);
            if (!done.getDigest().isEmpty()) {
              digests.put(shard.shard(), done.getDigest());
            }
            return done.getBytes();
          });
    }
  }

  private synchronized void say(String step) {
    progress.accept(step);
  }
}
