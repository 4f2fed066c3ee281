package io.ringhold.server.available;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.available.Gossip;
import io.ringhold.available.Reply;
import io.ringhold.available.Request;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.AvailablePlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class PeerRequestsTest {
  private static final AvailableShardRequest ASK =
      new AvailableShardRequest(new ShardId(1, 0), 1, new Request.Get(Bytes.EMPTY));

  private record Call(int asks, CompletableFuture<List<Reply>> replies) {}

  private final List<Call> calls = new ArrayList<>();
  private final List<Reply> replies = new ArrayList<>();
  private final PeerRequests link =
      new PeerRequests(
          "peer",
          new AvailableTransport() {
            @Override
            public CompletableFuture<List<Reply>> send(
                String storeId, List<AvailableShardRequest> asks, List<Gossip.Message> gossip) {
              calls.add(new Call(asks.size(), new CompletableFuture<>()));
              return calls.getLast().replies();
            }

            @Override
            public void report(long lostThrough, List<AvailablePlacement.Settled> settled) {}
          },
          Runnable::run);

  private void ask(int times, long callbackBytes) {
    for (int i = 0; i < times; i++) {
      link.ask(ASK, callbackBytes, replies::add);
    }
  }

  @Test
  void asksThatWaitShareACallAndThoseLeftOutAreSentAgain() {
    ask(10, 0);
    calls.getFirst().replies().complete(List.of(new Reply.Merged()));
    calls.getLast().replies().complete(Collections.nCopies(3, new Reply.Merged()));

    assertThat(calls).extracting(Call::asks).containsExactly(1, 1, 8, 5);
    assertThat(replies).hasSize(4);
  }

  @Test
  void aSilentNodeHoldsBoundedMemory() {
    ask(400, 1 << 20);

    assertThat(replies).hasSizeGreaterThan(350).containsOnly(new Reply.Unknown());

    calls.forEach(call -> call.replies().completeExceptionally(new TimeoutException()));
    assertThat(replies).hasSize(400);
    ask(1, 1 << 20);
    assertThat(calls).hasSize(3);
  }
}
