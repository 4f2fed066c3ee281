package io.ringhold.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.AvailablePosition;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.ReadAvailableChangesRequest;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse;
import io.ringhold.api.backup.v1.ScanPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Reads the changed keys of one AVAILABLE keyspace into the [ScanPart] that follows another.
final class ScanPartReader {
  private static final int FEATURE_LEVEL = 13;

  enum Result {
    /// The shard's pass has more pages.
    MORE,
    DONE,
    TOO_FEW_REPLICAS,
    POSITION_GONE,
    /// The nodes run a release that cannot list changes.
    UNSUPPORTED
  }

  private final AdminRpcClient nodes;
  private final boolean waitsForReplicas;
  private final ScanPart.Builder part = ScanPart.newBuilder();
  private long bytes;

  /// @param waitsForReplicas whether to try again while too few replicas answer, and then to throw
  ScanPartReader(AdminRpcClient nodes, ScanPart previous, boolean waitsForReplicas) {
    this.nodes = nodes;
    this.waitsForReplicas = waitsForReplicas;
    // Nothing depends on a part without entries, so its loss does no harm.
    boolean hadEntries = previous.getId() != 0;
    part.setKeyspaceId(previous.getKeyspaceId())
        .addAllPositions(previous.getPositionsList())
        .setPreviousId(hadEntries ? previous.getId() : previous.getPreviousId())
        .setPreviousUntilMs(hadEntries ? previous.getReadAtMs() : previous.getPreviousUntilMs());
  }

  static boolean isSupportedBy(ClusterResponse cluster) {
    return cluster.getFeatureLevel() >= FEATURE_LEVEL;
  }

  /// Returns the predecessor of parts that begin with all keys, and so need no backup.
  static ScanPart beforeAllKeys(int keyspaceId) {
    return ScanPart.newBuilder().setKeyspaceId(keyspaceId).build();
  }

  /// Returns the predecessor of parts that begin at the present, and so need a later backup.
  static ScanPart gap(int keyspaceId) {
    return beforeAllKeys(keyspaceId).toBuilder().setPreviousUntilMs(Long.MAX_VALUE).build();
  }

  List<AvailablePosition> positions() {
    return part.getPositionsList();
  }

  long bytes() {
    return bytes;
  }

  /// Whether the part has no positions yet, and will begin at the present.
  boolean isInGap() {
    return part.getPreviousUntilMs() == Long.MAX_VALUE;
  }

  /// Gets the first positions of all shards or of none, unless the part has them.
  Result begin(int shards) throws IOException, InterruptedException {
    if (part.getPositionsCount() > 0) {
      return Result.DONE;
    }
    List<AvailablePosition> positions = new ArrayList<>();
    for (int shard = 0; shard < shards; shard++) {
      var response = ask(request(shard).setAllKeys(!isInGap()).build());
      if (response.getOutcome() != ReadAvailableChangesResponse.Outcome.READ) {
        return resultOf(response);
      }
      positions.add(response.getPosition());
      part.setReadAtMs(Math.max(part.getReadAtMs(), response.getReadAtMs()));
    }
    part.addAllPositions(positions).setPreviousUntilMs(isInGap() ? part.getReadAtMs() : 0);
    return Result.DONE;
  }

  /// Adds the next page of a shard to the part.
  Result read(int shard) throws IOException, InterruptedException {
    var response = ask(request(shard).setPosition(part.getPositions(shard)).build());
    if (response.getOutcome() == ReadAvailableChangesResponse.Outcome.READ) {
      for (var entry : response.getEntriesList()) {
        part.addEntriesBuilder().setKey(entry.getKey()).addAllValues(entry.getValuesList());
        bytes += entry.getSerializedSize();
      }
      part.setPositions(shard, response.getPosition())
          .setReadAtMs(Math.max(part.getReadAtMs(), response.getReadAtMs()));
    }
    return resultOf(response);
  }

  private ReadAvailableChangesRequest.Builder request(int shard) {
    return ReadAvailableChangesRequest.newBuilder()
        .setKeyspaceId(part.getKeyspaceId())
        .setShard(shard);
  }

  /// Returns the node's response, or one without an outcome if the node lacks the method.
  private ReadAvailableChangesResponse ask(ReadAvailableChangesRequest request)
      throws IOException, InterruptedException {
    return nodes.ask(node -> {
      ReadAvailableChangesResponse response;
      try {
        response = node.readAvailableChanges(request);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
          throw e;
        }
        return ReadAvailableChangesResponse.getDefaultInstance();
      }
      if (waitsForReplicas && resultOf(response) == Result.TOO_FEW_REPLICAS) {
        throw Status.UNAVAILABLE.withDescription("too few replicas answer").asRuntimeException();
      }
      return response;
    });
  }

  private static Result resultOf(ReadAvailableChangesResponse response) {
    return switch (response.getOutcome()) {
      case READ -> response.getMore() ? Result.MORE : Result.DONE;
      case TOO_FEW_REPLICAS -> Result.TOO_FEW_REPLICAS;
      case POSITION_GONE -> Result.POSITION_GONE;
      case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> Result.UNSUPPORTED;
    };
  }

  ScanPart build() {
    long completeAtMs =
        positions().stream().mapToLong(AvailablePosition::getCompleteAtMs).min().orElse(0);
    long id = part.getEntriesCount() == 0 ? 0 : ThreadLocalRandom.current().nextLong() | 1;
    return part.setCompleteAtMs(completeAtMs).setId(id).build();
  }
}
