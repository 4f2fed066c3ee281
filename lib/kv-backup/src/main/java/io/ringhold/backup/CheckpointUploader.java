package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AdminGrpc.AdminBlockingStub;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Copies missing checkpoint files to the repository and fetches digests, from all nodes at once.
final class CheckpointUploader {
  /// The number of files copied from a node at once: one is read, one encrypted, and one stored.
  static final int FILES_PER_NODE = 3;

  private static final int CALL_MINUTES_MAX = 10;

  private final Repository repository;
  private final BackupThrottle throttle;
  private final Consumer<String> progress;
  private final Map<Integer, ByteString> digests = new ConcurrentHashMap<>();
  private final AtomicLong begunFiles = new AtomicLong();
  private int allFiles;

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  CheckpointUploader(Repository repository, BackupThrottle throttle, Consumer<String> progress) {
    this.repository = repository;
    this.throttle = throttle;
    this.progress = progress;
  }

  /// Uploads the checkpoint files that the repository lacks, and adds each shard's digest and the
  /// uploaded size to the manifest.
  void run(AdminRpcClient nodes, List<HeldCheckpoint> shards, Manifest.Builder manifest)
      throws IOException, InterruptedException {
    Set<String> stored = repository.objects();
    BackupThrottle ofDigests = throttle.forDigests();
    List<Callable<Boolean>> workers = new ArrayList<>();
    var byAddress = shards.stream().collect(Collectors.groupingBy(HeldCheckpoint::address));
    for (var source : byAddress.entrySet()) {
      AdminBlockingStub node = nodes.at(source.getKey());
      Queue<Task> toCopy = new ConcurrentLinkedQueue<>();
      Queue<Task> toDigest = new ConcurrentLinkedQueue<>();
      for (HeldCheckpoint shard : source.getValue()) {
        toDigest.add(() -> digest(node, shard, ofDigests));
        for (ShardCheckpoint.File file : shard.checkpoint().getFilesList()) {
          String name = Repository.nameOf(manifest.getId(), shard.checkpoint(), file);
          if (stored.add(name)) {
            toCopy.add(() -> throttle.run(file.getBytes(), () -> copy(node, shard, file, name)));
            manifest.setUploadedBytes(manifest.getUploadedBytes() + file.getBytes());
          }
        }
      }
      allFiles += toCopy.size();
      workers.add(worker(source.getKey(), toDigest));
      workers.addAll(Collections.nCopies(FILES_PER_NODE, worker(source.getKey(), toCopy)));
    }
    runUntilOneFails(workers);
    shards.forEach(shard -> manifest.addDigests(requireNonNull(digests.get(shard.shard()))));
  }

  private static Callable<Boolean> worker(String address, Queue<Task> tasks) {
    return () -> {
      try {
        while (tasks.poll() instanceof Task task) {
          task.run();
        }
        return true;
      } catch (StatusRuntimeException e) {
        throw AdminRpcClient.failure(address, e);
      }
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

  private long copy(
      AdminBlockingStub node, HeldCheckpoint shard, ShardCheckpoint.File file, String name)
      throws IOException {
    say(
        "shard %d: copying from %s, file %d of %d in all"
            .formatted(shard.shard(), shard.node(), begunFiles.incrementAndGet(), allFiles));
    ByteBuffer content = Encryption.room(Math.toIntExact(file.getBytes()));
    var request =
        ReadBackupFileRequest.newBuilder()
            .setCheckpoint(shard.checkpoint().getId())
            .setFile(file.getName())
            .build();
    node.withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES)
        .readBackupFile(request)
        .forEachRemaining(response -> response.getPiece().copyTo(content));
    if (content.hasRemaining()) {
      throw new IOException(
          "node %s sent only a part of %s".formatted(shard.address(), file.getName()));
    }
    repository.write(name, content);
    return file.getBytes();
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
