package io.ringhold.server.edge.peer;

import com.google.protobuf.UnsafeByteOperations;
import io.ringhold.api.peer.v1.CloseCheckpointRequest;
import io.ringhold.api.peer.v1.CloseCheckpointResponse;
import io.ringhold.api.peer.v1.OpenCheckpointRequest;
import io.ringhold.api.peer.v1.OpenCheckpointResponse;
import io.ringhold.api.peer.v1.ReadCheckpointRequest;
import io.ringhold.api.peer.v1.ReadCheckpointResponse;
import io.ringhold.server.edge.calls.ResponseStream;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.transfer.CheckpointFile;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;

/// Handles the RPCs by which other nodes download a replica's checkpoint (its Raft snapshot).
final class CheckpointCalls {
  private CheckpointCalls() {}

  static void open(
      ReplicaTransfers transfers,
      OpenCheckpointRequest request,
      ResponseStream<OpenCheckpointResponse> answer)
      throws InterruptedException {
    try {
      String id =
          transfers.open(
              request.getShard(),
              UUID.fromString(request.getGroup()),
              request.getIndexMin(),
              request.getReader());
      CheckpointProvider checkpoints = transfers.checkpoints();
      Checkpoint checkpoint = checkpoints.use(id);
      LogPosition position = checkpoint.position();
      answer.send(
          OpenCheckpointResponse.newBuilder()
              .setPosition(
                  OpenCheckpointResponse.Position.newBuilder()
                      .setCheckpoint(id)
                      .setTerm(position.term())
                      .setIndex(position.index())
                      .setWrittenAtMs(position.timestampMs())
                      .setVoters(transfers.voters(request.getShard())))
              .build());
      for (Checkpoint.File file : checkpoint.files()) {
        answer.send(
            OpenCheckpointResponse.newBuilder()
                .setFile(write(checkpoints.describe(id, file)))
                .build());
      }
    } catch (IOException | StorageException | IllegalArgumentException e) {
      throw Errors.shardUnavailable(Causes.withContext(e));
    }
  }

  private static OpenCheckpointResponse.File write(CheckpointFile file) {
    return OpenCheckpointResponse.File.newBuilder()
        .setName(file.name())
        .setTable(Objects.toString(file.table(), ""))
        .setBytes(file.bytes())
        .setChecksum(file.checksum())
        .build();
  }

  static void read(
      ReplicaTransfers transfers,
      ReadCheckpointRequest request,
      ResponseStream<ReadCheckpointResponse> answer)
      throws InterruptedException {
    try {
      transfers
          .checkpoints()
          .read(
              request.getCheckpoint(),
              request.getFile(),
              piece ->
                  answer.send(
                      ReadCheckpointResponse.newBuilder()
                          .setPiece(UnsafeByteOperations.unsafeWrap(piece))
                          .build()));
    } catch (IOException e) {
      throw Errors.shardUnavailable(Causes.withContext(e));
    }
  }

  static CloseCheckpointResponse close(ReplicaTransfers transfers, CloseCheckpointRequest request) {
    transfers.checkpoints().close(request.getCheckpoint(), request.getReader());
    return CloseCheckpointResponse.getDefaultInstance();
  }
}
