package io.ringhold.server.edge.admin;

import io.grpc.Context;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ReadBackupFileResponse;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.edge.calls.AnswerStream;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.Checkpoints;
import io.ringhold.server.wire.Responses;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;

/// Gives a backup the files of this node's replica, and a digest to check a restore against.
final class BackupCalls {
  private static final String READER = "backup";

  /// The digest takes at most a fifteenth of one processor.
  private static final Duration WORK = Duration.ofMillis(5);

  private static final Duration PAUSE = Duration.ofMillis(70);

  private BackupCalls() {}

  static void open(
      ServingNode node,
      Replica replica,
      OpenBackupRequest request,
      AnswerStream<OpenBackupResponse> answer)
      throws InterruptedException {
    if (!request.getClusterId().equals(node.view().state().clusterId())) {
      throw Errors.notReady("node %s belongs to another cluster".formatted(node.name()));
    }
    awaitFresh(replica);
    Checkpoints checkpoints = node.raft().transfers().checkpoints();
    String id = "";
    try {
      long versionMin = replica.lastVersion();
      id = node.raft().transfers().openForBackup(replica, READER);
      if (checkpoints.use(id).lastSequence() < versionMin) {
        throw new IOException("it could not flush");
      }
      send(replica, request.getArc(), checkpoints, id, answer);
      while (!Context.current().isCancelled()) {
        pause(checkpoints, id);
      }
    } catch (IOException | StorageException e) {
      throw failure(node, e);
    } finally {
      checkpoints.close(id, READER);
    }
  }

  private static void send(
      Replica replica,
      ShardArc asked,
      Checkpoints checkpoints,
      String id,
      AnswerStream<OpenBackupResponse> answer)
      throws IOException, InterruptedException {
    try (Snapshot snapshot = replica.snapshot()) {
      Arc arc = new Arc(asked.getStart(), asked.getEnd());
      replica.requireOwner(arc);
      // The snapshot can hold a part of the next log entry, which has a later time.
      awaitFresh(replica);
      long atMs = replica.appliedAtMs();
      answer.send(
          OpenBackupResponse.newBuilder()
              .setCheckpoint(
                  describe(checkpoints.use(id), asked)
                      .setId(id)
                      .setDigestVersion(snapshot.sequence())
                      .setDigestAtMs(atMs))
              .build());

      var digest = new StateDigest();
      try (Cursor cursor = snapshot.scan(StorageKeys.DATA, Direction.FORWARD, atMs)) {
        for (Deadline work = Deadline.in(WORK); cursor.next(); ) {
          if (StorageKeys.isIn(arc, cursor.key())) {
            digest.add(cursor);
          }
          if (work.isOver()) {
            answer.awaitTaken(); // throws if the caller has gone
            pause(checkpoints, id);
            work = Deadline.in(WORK);
          }
        }
      }
      answer.send(
          OpenBackupResponse.newBuilder().setDigest(Responses.wrap(digest.result())).build());
    }
  }

  private static void awaitFresh(Replica replica) throws InterruptedException {
    if (replica.awaitFresh(new ReadLevel.Linearizable(), Calls.deadline())
        instanceof Refusal refusal) {
      throw Errors.refused(refusal);
    }
  }

  private static void pause(Checkpoints checkpoints, String id)
      throws IOException, InterruptedException {
    var _ = checkpoints.use(id);
    Thread.sleep(PAUSE);
  }

  private static ShardCheckpoint.Builder describe(Checkpoint checkpoint, ShardArc arc) {
    var described = ShardCheckpoint.newBuilder().setArc(arc).setVersion(checkpoint.lastSequence());
    checkpoint
        .files()
        .forEach(file ->
            described
                .addFilesBuilder()
                .setName(file.name())
                .setTable(Objects.toString(file.table(), ""))
                .setBytes(file.bytes()));
    ShardMachine.leasedKeys(arc.getShard(), checkpoint.attachment())
        .forEach(key -> described.addLeasedKeys(Responses.wrap(key)));
    return described;
  }

  static void read(
      ServingNode node, ReadBackupFileRequest request, AnswerStream<ReadBackupFileResponse> answer)
      throws InterruptedException {
    Checkpoints checkpoints = node.raft().transfers().checkpoints();
    try {
      checkpoints.read(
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
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.SHARD_UNAVAILABLE,
            "node %s cannot serve the backup: %s".formatted(node.name(), cause.getMessage())));
  }
}
