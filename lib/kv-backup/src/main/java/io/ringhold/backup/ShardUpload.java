package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.UploadShardRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// Sends restored SSTables to all replicas of a shard at once, while the caller builds the next. A
/// replica that fails is left out: it fetches the tables from the others later.
final class ShardUpload implements AutoCloseable {
  /// The size of each byte array in an upload. The node's GC would put larger ones in old space.
  private static final int CHUNK_BYTES = 256 << 10;

  /// The most bytes of a file in one upload RPC. On a just-started node an RPC costs as much as a
  /// MiB of data, but the concurrent RPCs of all shards must fit a small node's request memory.
  private static final int PIECE_BYTES = 31 / OrderedPrefetcher.SHARDS_AT_ONCE * CHUNK_BYTES;

  /// The files in flight at once, so that a node syncs one while the next arrives.
  private static final int FILES_AT_ONCE = 2;

  private static final int ATTEMPTS = 4;
  private static final Duration PAUSE = Duration.ofMillis(250);

  /// The deadline of an upload RPC: long, as uploads share the network. Pings detect a dead node.
  private static final long CALL_SECONDS_MAX = 120;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  /// The uploads in flight: for each file, a future for each node name.
  private final Queue<Map<String, Future<?>>> sending = new ArrayDeque<>();

  private final Map<String, AdminGrpc.AdminBlockingStub> replicas;
  private final int majority;
  private final UploadShardRequest blank;
  private final Consumer<String> warnings;

  /// @param replicas the stub of each replica, by the name of its node
  ShardUpload(
      Map<String, AdminGrpc.AdminBlockingStub> replicas,
      int shard,
      long version,
      Consumer<String> warnings) {
    this.warnings = warnings;
    this.replicas = new HashMap<>(replicas);
    majority = replicas.size() / 2 + 1;
    blank = UploadShardRequest.newBuilder().setShard(shard).setVersion(version).build();
  }

  /// Waits for a free upload slot, reads and deletes the file, and starts sending it to replicas.
  void send(Path file) throws IOException {
    awaitAllBut(FILES_AT_ONCE - 1);
    byte[] content = Files.readAllBytes(file);
    Files.delete(file);
    List<UploadShardRequest> pieces = new ArrayList<>();
    for (int at = 0; at < content.length; at += PIECE_BYTES) {
      pieces.add(piece(file, content, at, Math.min(at + PIECE_BYTES, content.length)));
    }
    begin(pieces);
  }

  private UploadShardRequest piece(Path file, byte[] content, int from, int end) {
    var checksum = new CRC32C();
    checksum.update(content, from, end - from);
    var piece =
        blank.toBuilder()
            .setFile(file.getFileName().toString())
            .setOffset(from)
            .setChecksum((int) checksum.getValue())
            .setLast(end == content.length);
    for (int at = from; at < end; at += CHUNK_BYTES) {
      piece.addPiece(UnsafeByteOperations.unsafeWrap(content, at, Math.min(CHUNK_BYTES, end - at)));
    }
    return piece.build();
  }

  /// Waits for all uploads, and returns the nodes that have all files on their disks.
  Set<String> finish() throws IOException {
    awaitAllBut(0);
    begin(List.of(blank));
    awaitAllBut(0);
    return Set.copyOf(replicas.keySet());
  }

  private void begin(List<UploadShardRequest> pieces) {
    Map<String, Future<?>> file = new HashMap<>();
    sending.add(file);
    replicas.forEach((node, replica) ->
        file.put(
            node,
            threads.submit(() -> {
              for (UploadShardRequest piece : pieces) {
                call(replica, piece);
              }
              return true;
            })));
  }

  private static void call(AdminGrpc.AdminBlockingStub replica, UploadShardRequest piece)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        var _ = replica.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS).uploadShard(piece);
        return;
      } catch (StatusRuntimeException e) {
        if (attempt == ATTEMPTS || e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
          throw e;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private void awaitAllBut(int files) throws IOException {
    while (sending.size() > files) {
      await(sending.remove());
    }
  }

  private void await(Map<String, Future<?>> file) throws IOException {
    for (var sent : file.entrySet()) {
      if (!replicas.containsKey(sent.getKey())) { // it has not taken the file before
        var _ = sent.getValue().cancel(true);
        continue;
      }
      try {
        var _ = sent.getValue().get();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      } catch (ExecutionException e) {
        replicas.remove(sent.getKey());
        String cause =
            "node %s does not take them: %s"
                .formatted(
                    sent.getKey(),
                    e.getCause() instanceof StatusRuntimeException refused
                        ? AdminRpcClient.reason(refused)
                        : requireNonNull(e.getCause()).getMessage());
        if (replicas.size() < majority) {
          throw new IOException("too few replicas are left; " + cause, e);
        }
        warnings.accept(
            "a replica of shard %d has to fetch its tables from the others later; see: kv health. For now %s"
                .formatted(blank.getShard(), cause));
      }
    }
  }

  @Override
  public void close() {
    var _ = threads.shutdownNow();
    threads.close();
  }
}
