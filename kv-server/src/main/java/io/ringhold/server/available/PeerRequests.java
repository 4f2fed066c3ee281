package io.ringhold.server.available;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.PeerBatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the requests of AVAILABLE replicas, and gossip, to one peer. Only the thread of the event
/// loop may use it. What the tasks of one iteration add shares a call.
final class PeerRequests {
  private static final int CALLS_MAX = 2;
  private static final int REQUESTS_PER_CALL = 1_000;
  private static final long BYTES_PER_CALL = 1 << 20;

  /// The most memory that all unanswered requests to the peer may hold. Further ones fail at once.
  private static final long BYTES_HELD_MAX = 48 << 20;

  private sealed interface Message {}

  /// @param heldBytes the size of the request, and of all that its callback keeps in memory
  private record Ask(
      AvailableShardRequest request, long bytes, long heldBytes, Consumer<Reply> then)
      implements Message {}

  private record Tell(Gossip.Message gossip) implements Message {}

  private final String storeId;
  private final AvailableTransport transport;
  private final Executor loop;
  private final PeerBatcher<Message> batcher =
      new PeerBatcher<>(CALLS_MAX, BatchingScope::atEndOrNow, this::send);
  private long bytesHeld;

  PeerRequests(String storeId, AvailableTransport transport, Executor loop) {
    this.storeId = storeId;
    this.transport = transport;
    this.loop = loop;
  }

  /// @param callbackBytes what the callback may keep in memory until the reply comes
  void ask(AvailableShardRequest request, long callbackBytes, Consumer<Reply> then) {
    long bytes = request.request().bytes();
    var ask = new Ask(request, bytes, bytes + callbackBytes, then);
    bytesHeld += ask.heldBytes();
    if (bytesHeld > BYTES_HELD_MAX) {
      deliver(ask, new Reply.Unknown());
    } else {
      batcher.add(ask);
    }
  }

  void tell(Gossip.Message message) {
    batcher.add(new Tell(message));
  }

  private CompletableFuture<?> send(List<Message> batch) {
    List<Ask> asks = Lists.newArrayList(Iterables.filter(batch, Ask.class));
    int count = 0;
    for (long bytes = 0;
        count < Math.min(asks.size(), REQUESTS_PER_CALL) && bytes < BYTES_PER_CALL; ) {
      bytes += asks.get(count++).bytes();
    }
    List<Ask> sent = List.copyOf(asks.subList(0, count));
    batcher.putBack(asks.subList(count, asks.size()));
    var gossip = Streams.stream(Iterables.filter(batch, Tell.class)).map(Tell::gossip).toList();
    return CompletableFuture.completedFuture(sent.stream().map(Ask::request).toList())
        .thenCompose(requests -> transport.send(storeId, requests, gossip))
        .whenCompleteAsync((replies, _) -> ended(sent, replies), loop);
  }

  /// @param replies those to the first requests in `sent` (the rest is resent); null if it failed
  private void ended(List<Ask> sent, @Nullable List<Reply> replies) {
    if (replies == null) {
      List<Tell> gossip = new ArrayList<>();
      // The waiting requests fail too, or they would wait for one timeout after the other.
      for (Message message : Iterables.concat(sent, batcher.drain())) {
        switch (message) {
          case Ask ask -> deliver(ask, new Reply.Unknown());
          case Tell tell -> gossip.add(tell);
        }
      }
      batcher.putBack(gossip);
      return;
    }
    batcher.putBack(sent.subList(replies.size(), sent.size()));
    for (int i = 0; i < replies.size(); i++) {
      deliver(sent.get(i), replies.get(i));
    }
  }

  /// Passes a reply to its callback in a task of its own, so that an exception affects no other.
  private void deliver(Ask ask, Reply reply) {
    bytesHeld -= ask.heldBytes();
    loop.execute(() -> ask.then().accept(reply));
  }
}
