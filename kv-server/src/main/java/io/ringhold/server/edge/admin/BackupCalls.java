package io.ringhold.server.edge.admin;

import io.grpc.Context;
import io.ringhold.api.admin.v1.DigestBackupRequest;
import io.ringhold.api.admin.v1.DigestBackupResponse;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ReadBackupFileResponse;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.ResponseStream;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.BackupDigest;
import io.ringhold.server.transfer.BackupSpaceLimit;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.ReplicaBackup;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Handles the backup RPCs: streams a replica's checkpoint, and a digest to verify a restore.
final class BackupCalls {
  private static final String READER = "backup";

  /// How long hashing runs before each 70 ms pause, unless the client asks for it piece by piece.
  private static final Duration WORK = Duration.ofMillis(5);

  private static final Duration PAUSE = Duration.ofMillis(70);

  private static final int DIGEST_BYTES_PER_CALL = 16 << 20;

  /// The open backups, by the ids of their checkpoints.
  private final Map<String, ReplicaBackup> backups = new ConcurrentHashMap<>();

  void open(
      ServingNode node,
      Replica replica,
      OpenBackupRequest request,
      ResponseStream<OpenBackupResponse> answer)
      throws InterruptedException {
    if (!request.getClusterId().equals(node.view().state().clusterId())) {
      throw Errors.notReady("node %s belongs to another cluster".formatted(node.name()));
    }
    awaitFresh(replica);
    ReplicaTransfers transfers = node.raft().transfers();
    CheckpointProvider checkpoints = transfers.checkpoints();
    String id = "";
    try {
      long versionMin = replica.lastVersion();
      id = transfers.openForBackup(replica, READER);
      Checkpoint checkpoint = checkpoints.use(id);
      if (checkpoint.lastSequence() < versionMin) {
        throw new IOException("it could not flush");
      }
      boolean onRequest =
          request.getDigestOnRequest() && node.view().state().allows(Feature.LARGE_DATA);
      var described =
          describe(checkpoint, request.getArc()).setId(id).setDigestOnRequest(onRequest);
      try (BackupDigest digest = prepareDigest(replica, described)) {
        ReplicaBackup backup = transfers.backup(replica, id, digest);
        serve(backup, described.build(), transfers.backupSpace(), answer);
      }
    } catch (IOException | StorageException e) {
      throw failure(node, e);
    } finally {
      checkpoints.close(id, READER);
    }
  }

  /// Sends the checkpoint, and keeps the backup until the caller cancels or the node ends it.
  private void serve(
      ReplicaBackup backup,
      ShardCheckpoint checkpoint,
      BackupSpaceLimit space,
      ResponseStream<OpenBackupResponse> answer)
      throws IOException, InterruptedException {
    backups.put(checkpoint.getId(), backup);
    space.add(backup);
    try {
      answer.send(OpenBackupResponse.newBuilder().setCheckpoint(checkpoint).build());
      if (!checkpoint.getDigestOnRequest()) {
        sendSlowly(backup, answer);
      }
      while (!Context.current().isCancelled()) {
        pause(backup);
      }
    } finally {
      space.remove(backup);
      backups.remove(checkpoint.getId());
    }
  }

  /// Creates a digest over a new snapshot, and records its version and time in `checkpoint`.
  private static BackupDigest prepareDigest(Replica replica, ShardCheckpoint.Builder checkpoint)
      throws InterruptedException {
    try (Snapshot snapshot = replica.snapshot()) {
      Arc arc = Responses.arc(checkpoint.getArc());
      replica.requireOwner(arc);
      // The snapshot can hold a part of the next log entry, which has a later time.
      awaitFresh(replica);
      checkpoint.setDigestVersion(snapshot.sequence()).setDigestAtMs(replica.writtenAtMs());
      return new BackupDigest(snapshot, arc, checkpoint.getDigestAtMs());
    }
  }

  private static void sendSlowly(ReplicaBackup backup, ResponseStream<OpenBackupResponse> answer)
      throws IOException, InterruptedException {
    for (Deadline work = Deadline.in(WORK); backup.hashPiece(0) > 0; ) {
      if (work.isOver()) {
        answer.awaitTaken(); // throws if the caller has gone
        pause(backup);
        work = Deadline.in(WORK);
      }
    }
    answer.send(OpenBackupResponse.newBuilder().setDigest(Responses.wrap(backup.digest())).build());
  }

  @SuppressWarnings("ThreadPriorityCheck") // nothing else takes a virtual thread off its carrier
  DigestBackupResponse digest(ServingNode node, DigestBackupRequest request) {
    try {
      if (!(backups.get(request.getCheckpoint()) instanceof ReplicaBackup backup)) {
        throw node.raft().transfers().checkpoints().gone(request.getCheckpoint());
      }
      long bytes = 0;
      long piece;
      do {
        piece = backup.hashPiece(request.getAfterVersion());
        bytes += piece;
        Thread.yield();
      } while (piece > 0 && bytes < DIGEST_BYTES_PER_CALL);
      return DigestBackupResponse.newBuilder()
          .setDigest(Responses.wrap(backup.digest()))
          .setBytes(bytes)
          .build();
    } catch (IOException e) {
      throw failure(node, e);
    }
  }

  private static void awaitFresh(Replica replica) throws InterruptedException {
    if (replica.reader().awaitFresh(new ReadLevel.Linearizable(), CallRunner.deadline())
        instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
  }

  private static void pause(ReplicaBackup backup) throws IOException, InterruptedException {
    backup.keep();
    Thread.sleep(PAUSE);
  }

  private static ShardCheckpoint.Builder describe(Checkpoint checkpoint, ShardArc arc) {
    var described = ShardCheckpoint.newBuilder().setArc(arc).setVersion(checkpoint.lastSequence());
    for (Checkpoint.File file : checkpoint.files()) {
      described
          .addFilesBuilder()
          .setName(file.name())
          .setTable(Objects.toString(file.table(), ""))
          .setBytes(file.bytes());
    }
    ShardMachine.leasedKeys(arc.getShard(), checkpoint.attachment())
        .forEach(key -> described.addLeasedKeys(Responses.wrap(key)));
    return described;
  }

  static void read(
      ServingNode node,
      ReadBackupFileRequest request,
      ResponseStream<ReadBackupFileResponse> answer)
      throws InterruptedException {
    CheckpointProvider checkpoints = node.raft().transfers().checkpoints();
    try {
      checkpoints.readUnthrottled(
          request.getCheckpoint(),
          request.getFile(),
          piece ->
              answer.send(
                  ReadBackupFileResponse.newBuilder()
                      .setPiece(Responses.wrap(Bytes.wrap(piece)))
                      .build()));
    } catch (IOException e) {
      throw failure(node, e);
    }
  }

  private static Failure failure(ServingNode node, Exception cause) {
    return Errors.shardUnavailable(
        "node %s cannot serve the backup: %s".formatted(node.name(), Causes.withContext(cause)));
  }
}
