package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.DigestBackupResponse;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ReadBackupFileResponse;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CheckpointUploaderTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final List<Server> servers = new ArrayList<>();
  private final List<HeldCheckpoint> shards = new ArrayList<>();
  private final AtomicInteger reads = new AtomicInteger();

  /// Each file has one byte. A digest takes three calls, and is the id of its checkpoint.
  private final class Node extends AdminGrpc.AdminImplBase {
    private final AtomicInteger calls = new AtomicInteger();

    @Override
    public void readBackupFile(
        ReadBackupFileRequest request, StreamObserver<ReadBackupFileResponse> caller) {
      reads.incrementAndGet();
      caller.onNext(
          ReadBackupFileResponse.newBuilder().setPiece(ByteString.copyFromUtf8("x")).build());
      caller.onCompleted();
    }

    @Override
    public void digestBackup(
        DigestBackupRequest request, StreamObserver<DigestBackupResponse> caller) {
      var digest = calls.incrementAndGet() < 3 ? ByteString.EMPTY : request.getCheckpointBytes();
      caller.onNext(DigestBackupResponse.newBuilder().setDigest(digest).build());
      caller.onCompleted();
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  private static ShardCheckpoint.Builder checkpoint(int shard, int... tables) {
    var checkpoint = ShardCheckpoint.newBuilder().setId("of " + shard).setDigestOnRequest(true);
    for (int table : tables) {
      checkpoint.addFilesBuilder().setTable(new UUID(0, table).toString()).setBytes(1);
    }
    return checkpoint.setArc(ShardArc.newBuilder().setShard(shard)).setVersion(9);
  }

  /// Each from a node of its own.
  private Manifest upload(ShardCheckpoint.Builder... checkpoints) throws Exception {
    shards.clear();
    for (var checkpoint : checkpoints) {
      var port = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      servers.add(NettyServerBuilder.forAddress(port).addService(new Node()).build().start());
      String address = "127.0.0.1:" + servers.getLast().getPort();
      shards.add(
          new HeldCheckpoint(
              "",
              address,
              checkpoint.build(),
              Collections.emptyIterator(),
              Context.ROOT.withCancellation()));
    }
    var repository = new Repository(bucket, "k".repeat(32));
    var manifest = Manifest.newBuilder().setId("20260101-00000%d-0000".formatted(servers.size()));
    shards.forEach(shard -> manifest.addCheckpoints(shard.checkpoint()));
    var reuse = new TableReuse(repository);
    reuse.chooseNames(manifest);
    var throttle = new BackupThrottle(new BackupRate.Fixed(0), () -> BackupThrottle.Served.NONE);
    try (var nodes = new AdminRpcClient(KvClientOptions.to(shards.getFirst().address()))) {
      new CheckpointUploader(repository, reuse, throttle, _ -> {})
          .run(nodes, shards, manifest, _ -> {});
    }
    manifest.addAllStamps(reuse.stamps(manifest.build(), Map.of()));
    bucket.acceptAll();
    repository.write(Repository.BACKUPS + manifest.getId(), manifest.build().toByteArray());
    return manifest.build();
  }

  @Test
  void allNodesAreReadAtOnceAndNoTableTwice() throws Exception {
    var together = new CyclicBarrier(6);
    bucket.hook =
        request -> {
          if (request.startsWith("PUT")) {
            together.await();
          }
        };
    assertThat(upload(checkpoint(0, 1, 2, 3), checkpoint(1, 4, 5, 6)).getDigestsList())
        .map(ByteString::toStringUtf8)
        .containsExactly("of 0", "of 1");
    bucket.acceptAll();
    assertThat(upload(checkpoint(0, 1, 7), checkpoint(1, 4, 7)).getUploadedBytes()).isEqualTo(1);
    assertThat(reads).hasValue(7);
  }

  @Test
  void aShardIsReleasedWhileAnotherIsStillCopied() throws Exception {
    bucket.hook =
        request -> {
          if (request.startsWith("PUT") && request.endsWith(new UUID(0, 2).toString())) {
            var released = new CountDownLatch(1);
            shards.getFirst().scope().addListener(_ -> released.countDown(), Runnable::run);
            assertThat(released.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(shards.getLast().scope().isCancelled()).isFalse();
          }
        };
    upload(checkpoint(0, 1), checkpoint(1, 2));
    assertThat(shards).allMatch(shard -> shard.scope().isCancelled());
  }

  @Test
  void oneFailureEndsTheUploadsThatHang() {
    var puts = new AtomicInteger();
    bucket.hook =
        request -> {
          if (request.startsWith("PUT")) {
            new CountDownLatch(2 - puts.incrementAndGet()).await(); // the first one for ever
            throw new IOException("full");
          }
        };
    assertThatThrownBy(() -> upload(checkpoint(0, 1, 2))).hasMessage("full");
  }

  @Test
  void aShardContinuesFromTheReplicaAndTheVersionOfThePreviousBackup() {
    var cluster = ClusterResponse.newBuilder();
    cluster.addShardsBuilder().addAllNodes(List.of("a", "b", "c"));
    var previous =
        Manifest.newBuilder()
            .addCheckpoints(checkpoint(0, 1).setVersion(5))
            .addSources("b")
            .build();
    assertThat(
            HeldCheckpoint.candidates(cluster.build(), checkpoint(0).getArc(), previous, Set.of()))
        .containsExactly("b", "c", "a");
    assertThat(
            HeldCheckpoint.candidates(
                cluster.build(), checkpoint(0).getArc(), previous, Set.of(Map.entry(0, "b"))))
        .as("after a failure")
        .containsExactly("c", "a", "b");
    assertThat(
            List.of(
                checkpoint(0, 1, 2), checkpoint(0, 2), checkpoint(0, 1).setDigestOnRequest(false)))
        .map(next -> HeldCheckpoint.digested(next.build(), previous))
        .containsExactly(5L, 0L, 0L);
  }
}
