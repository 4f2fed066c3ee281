package io.ringhold.server.routing;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.CloseCheckpointRequest;
import io.ringhold.api.peer.v1.OpenCheckpointRequest;
import io.ringhold.api.peer.v1.OpenCheckpointResponse;
import io.ringhold.api.peer.v1.ReadCheckpointRequest;
import io.ringhold.api.peer.v1.ReadCheckpointResponse;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointDescriptor;
import io.ringhold.server.transfer.CheckpointFile;
import io.ringhold.server.transfer.CheckpointSource;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.storage.LogPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// Downloads checkpoints (Raft snapshots) from other nodes over gRPC. A download has no deadline,
/// but is cancelled when its node stops responding.
public record RemoteCheckpoints(PeerClients peers, String self) implements CheckpointSource {
  private static final Duration CLOSE_TIME_MAX = Duration.ofSeconds(2);
  private static final Duration CHECK_PERIOD = Duration.ofMillis(500);

  @Override
  public CheckpointDescriptor open(String node, int shard, UUID group, long indexMin)
      throws IOException, InterruptedException {
    OpenCheckpointRequest request =
        OpenCheckpointRequest.newBuilder()
            .setShard(shard)
            .setGroup(group.toString())
            .setIndexMin(indexMin)
            .setReader(self)
            .build();
    List<OpenCheckpointResponse> parts = new ArrayList<>();
    each(node, () -> peers.peer(node).openCheckpoint(request), parts::add);
    if (parts.isEmpty() || !parts.getFirst().hasPosition()) {
      throw new IOException("node %s lists no checkpoint of shard %d".formatted(node, shard));
    }
    OpenCheckpointResponse.Position position = parts.getFirst().getPosition();
    return new CheckpointDescriptor(
        position.getCheckpoint(),
        new LogPosition(position.getTerm(), position.getIndex(), position.getWrittenAtMs()),
        position.getVoters(),
        parts.stream().skip(1).map(part -> read(part.getFile())).toList());
  }

  private static CheckpointFile read(OpenCheckpointResponse.File file) {
    return new CheckpointFile(
        file.getName(),
        file.getTable().isEmpty() ? null : UUID.fromString(file.getTable()),
        file.getBytes(),
        file.getChecksum());
  }

  @Override
  public void read(String node, String checkpoint, String file, Pieces pieces)
      throws IOException, InterruptedException {
    ReadCheckpointRequest request =
        ReadCheckpointRequest.newBuilder().setCheckpoint(checkpoint).setFile(file).build();
    this.<ReadCheckpointResponse>each(
        node,
        () -> peers.peer(node).readCheckpoint(request),
        answer -> pieces.take(answer.getPiece().toByteArray()));
  }

  @Override
  public void close(String node, String checkpoint) {
    var request = CloseCheckpointRequest.newBuilder().setCheckpoint(checkpoint).setReader(self);
    try {
      var _ = peers.peer(node, Deadline.in(CLOSE_TIME_MAX)).closeCheckpoint(request.build());
    } catch (StatusRuntimeException _) {
      // The other node releases an unused checkpoint by itself.
    }
  }

  private interface Taker<T> {
    void take(T answer) throws IOException, InterruptedException;
  }

  /// Passes each response of a streaming call to `taker`, and cancels the call on return.
  private <T> void each(String node, Supplier<Iterator<T>> call, Taker<T> taker)
      throws IOException, InterruptedException {
    Context.CancellableContext context = Context.current().withCancellation();
    var stalls = new DownloadStallDetector();
    Thread.startVirtualThread(() -> cancelWhenSilent(context, node, stalls));
    Context before = context.attach();
    try {
      Iterator<T> answers = call.get();
      while (answers.hasNext()) {
        stalls.received();
        taker.take(answers.next());
      }
    } catch (StatusRuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw new IOException(ErrorReader.description(e));
    } finally {
      context.detach(before);
      context.cancel(null);
    }
  }

  /// Cancels a download whose source is silent. gRPC's keep-alive takes at least 10 s, in which the
  /// downloading replica accepts no entries, although a new leader may need it for a majority.
  private void cancelWhenSilent(
      Context.CancellableContext call, String node, DownloadStallDetector stalls) {
    do {
      Uninterruptibles.sleepUninterruptibly(CHECK_PERIOD);
      if (call.isCancelled()) {
        return;
      }
    } while (!stalls.hasLastedTooLong(() -> peers.isSilent(node)));
    call.cancel(
        Status.UNAVAILABLE
            .withDescription("node %s has stopped answering".formatted(node))
            .asException());
  }
}
