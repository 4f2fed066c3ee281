package io.ringhold.server.raft;

import io.ringhold.server.raft.ratis.RaftNodeHooks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/// Of a node that is asked nothing over the network.
public record PlainEdge(BooleanSupplier serves) implements RaftNodeHooks {
  public static final PlainEdge SERVING = new PlainEdge(() -> true);

  @Override
  public boolean servesClients() {
    return serves.getAsBoolean();
  }

  @Override
  public Set<String> questions() {
    return Set.of();
  }

  @Override
  public CompletableFuture<byte[]> answer(
      String method, UnaryOperator<String> headers, byte[] request) {
    throw new AssertionError(method);
  }
}
