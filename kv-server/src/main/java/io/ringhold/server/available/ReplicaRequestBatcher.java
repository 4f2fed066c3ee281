package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Batches AVAILABLE replica requests and gossip to one peer: all that wait share the next RPC.
final class ReplicaRequestBatcher {
  private static final int CALLS_MAX = 2;
  private static final int REQUESTS_PER_CALL = 1_000;
  private static final long BYTES_PER_CALL = 1 << 20;

  /// A node that is silent must not fill our memory.
  private static final long BYTES_HELD_MAX = 48 << 20;

  /// @param bytes of the request
  /// @param heldBytes of the request, and of all that its callback keeps in memory
  private record Waiting(
      AvailableShardRequest ask, long bytes, long heldBytes, Consumer<Reply> then) {}

  private final String storeId;
  private final AvailableTransport transport;
  private final Executor loop;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final List<Gossip.Message> gossip = new ArrayList<>();
  private long bytesHeld;
  private int calls;

  ReplicaRequestBatcher(String storeId, AvailableTransport transport, Executor loop) {
    this.storeId = storeId;
    this.transport = transport;
    this.loop = loop;
  }

  /// @param callbackBytes what the callback may keep in memory until the reply comes
  void ask(AvailableShardRequest ask, long callbackBytes, Consumer<Reply> then) {
    long bytes = ask.request().bytes();
    var one = new Waiting(ask, bytes, bytes + callbackBytes, then);
    bytesHeld += one.heldBytes();
    if (bytesHeld > BYTES_HELD_MAX) {
      fail(List.of(one));
    } else {
      waiting.add(one);
    }
  }

  void tell(Gossip.Message message) {
    gossip.add(message);
  }

  void flush() {
    while (calls < CALLS_MAX && !(waiting.isEmpty() && gossip.isEmpty())) {
      List<Waiting> sent = take(REQUESTS_PER_CALL, BYTES_PER_CALL);
      calls++;
      var _ =
          transport
              .send(storeId, sent.stream().map(Waiting::ask).toList(), List.copyOf(gossip))
              .whenCompleteAsync((replies, _) -> ended(sent, replies), loop);
      gossip.clear();
    }
  }

  private List<Waiting> take(int countMax, long bytesMax) {
    List<Waiting> taken = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty() && taken.size() < countMax && bytes < bytesMax) {
      taken.add(waiting.remove());
      bytes += taken.getLast().bytes();
    }
    return taken;
  }

  /// @param replies null when the call has failed
  private void ended(List<Waiting> sent, @Nullable List<Reply> replies) {
    calls--;
    if (replies == null) {
      fail(sent);
      // Otherwise they would wait for one timeout after the other.
      fail(take(Integer.MAX_VALUE, Long.MAX_VALUE));
      return;
    }
    sent.subList(replies.size(), sent.size()).reversed().forEach(waiting::addFirst);
    for (int i = 0; i < replies.size(); i++) {
      deliver(sent.get(i), replies.get(i));
    }
  }

  private void fail(List<Waiting> requests) {
    requests.forEach(one -> deliver(one, new Reply.Unknown()));
  }

  /// As a task of its own: if it throws, the others still get their replies.
  private void deliver(Waiting one, Reply reply) {
    bytesHeld -= one.heldBytes();
    loop.execute(() -> one.then().accept(reply));
  }
}
