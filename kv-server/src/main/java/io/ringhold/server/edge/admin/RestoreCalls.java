package io.ringhold.server.edge.admin;

import static io.ringhold.server.wire.RequestReader.bytes;
import static io.ringhold.server.wire.Responses.arc;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.InstallShardRequest;
import io.ringhold.api.admin.v1.InstallShardResponse;
import io.ringhold.api.admin.v1.ReserveShardRequest;
import io.ringhold.api.admin.v1.ReserveShardResponse;
import io.ringhold.api.admin.v1.RestoreValueRequest;
import io.ringhold.api.admin.v1.RestoreValueResponse;
import io.ringhold.api.admin.v1.UploadShardRequest;
import io.ringhold.api.admin.v1.UploadShardResponse;
import io.ringhold.available.Change;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.RestoreTarget;
import io.ringhold.server.request.AvailableWrite;
import io.ringhold.server.request.Result;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.RestoreUploads;
import io.ringhold.server.transfer.UploadChunk;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.time.Duration;

/// Handles the restore RPCs: reserve an empty shard, upload SSTables, install them (ADR 32). One
/// more adds values to a key of an AVAILABLE keyspace that is above its limits.
final class RestoreCalls {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private RestoreCalls() {}

  static ReserveShardResponse reserve(ServingNode node, ReserveShardRequest request)
      throws InterruptedException {
    if (!request.hasArc()) {
      throw invalid("it names no shard");
    }
    Replica replica = replica(node, request.getArc().getShard());
    return ReserveShardResponse.newBuilder()
        .setVersion(
            new RestoreTarget(replica).reserve(arc(request.getArc()), CallRunner.deadline()))
        .build();
  }

  static UploadShardResponse upload(ServingNode node, UploadShardRequest request) {
    long version = request.getVersion();
    if (version <= 0) {
      throw invalid("it names no reservation");
    }
    Replica replica = replica(node, request.getShard());
    RestoreUploads uploads = node.raft().transfers().uploads(replica.shard());
    try {
      if (node.disk().refusal(node.name(), DiskUse.GROWS) instanceof Refusal noRoom) {
        uploads.giveUp(version); // the write that would void it is refused, too
        throw Errors.refused(noRoom);
      }
      if (replica.lastVersion() > version) {
        throw new IOException("the shard was written since it was reserved");
      }
      if (request.getFile().isEmpty()) {
        uploads.seal(version);
      } else {
        var bytes = ByteString.copyFrom(request.getPieceList());
        uploads.write(
            version,
            request.getFile(),
            new UploadChunk(request.getOffset(), bytes, request.getChecksum(), request.getLast()));
      }
      return UploadShardResponse.getDefaultInstance();
    } catch (IllegalArgumentException _) {
      throw invalid("no checkpoint has such a file or offset");
    } catch (IOException | StorageException e) {
      throw Errors.shardUnavailable(
          "node %s cannot take the tables of shard %d, which stays as it is: %s"
              .formatted(node.name(), replica.shard(), Causes.withContext(e)));
    }
  }

  static InstallShardResponse install(ServingNode node, InstallShardRequest request)
      throws InterruptedException {
    Replica replica = replica(node, request.getArc().getShard());
    long version = request.getVersion();
    if (replica.lastVersion() > version) {
      return InstallShardResponse.getDefaultInstance(); // installed before, or void
    }
    if (!replica.leads()) {
      throw Errors.notReady(
          "node %s does not lead shard %d".formatted(node.name(), replica.shard()));
    }
    // Without a majority, the loss of one disk could make the log entry impossible to apply.
    if (!node.raft().transfers().uploads(replica.shard()).has(version)
        || !new RestoreTarget(replica).isMajority(request.getNodesList())) {
      return InstallShardResponse.newBuilder()
          .setProblem("its leader and a majority of its replicas must have the tables")
          .build();
    }
    Deadline deadline = CallRunner.deadline();
    Outcome outcome = replica.write(new Command.Install(arc(request.getArc()), version), deadline);
    if (outcome instanceof Outcome.Refused(var refusal)) {
      throw Errors.refused(refusal);
    }
    // A replica that halts has no outcome, and the caller's next read would wait for it in vain.
    while (outcome instanceof Outcome.Indeterminate && replica.leads() && !deadline.isOver()) {
      Thread.sleep(POLL_INTERVAL);
    }
    if (replica.problem() != null) {
      node.raft().admin().leadAgain(replica);
    }
    return InstallShardResponse.getDefaultInstance();
  }

  static RestoreValueResponse restoreValue(ServingNode node, RestoreValueRequest request) {
    var change = new Change.Restore(bytes(request.getValue()));
    var write =
        new AvailableWrite(request.getKeyspace(), bytes(request.getKey()), change, "", false, 0);
    var _ = Result.await(node.requests().update(CallRunner.caller(), write)).orThrow();
    return RestoreValueResponse.getDefaultInstance();
  }

  private static Replica replica(ServingNode node, int shard) {
    if (shard < 0) {
      throw invalid("it names no shard");
    }
    if (!node.view().state().allows(Feature.LARGE_DATA)) {
      throw Errors.notReady(
          "not all nodes have reported that they can install tables; nothing was done. Finish the upgrade");
    }
    return AdminService.replica(node, shard);
  }

  private static Failure invalid(String why) {
    return Errors.invalid("INVALID_UPLOAD", "nothing was done, because " + why);
  }
}
