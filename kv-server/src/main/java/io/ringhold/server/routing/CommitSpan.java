package io.ringhold.server.routing;

import io.ringhold.server.shard.Outcome;
import io.ringhold.server.tracing.RequestSpan;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Traces a command from its arrival at the local replica to its outcome. For a request that is not
/// traced it does nothing, and allocates nothing.
record CommitSpan(@Nullable RequestSpan span) {
  private static final CommitSpan UNTRACED = new CommitSpan(null);

  static CommitSpan begin(DispatchContext context, int shard) {
    return context.span() instanceof RequestSpan call
        ? new CommitSpan(call.beginCommit(shard))
        : UNTRACED;
  }

  CompletableFuture<Outcome> endAfter(CompletableFuture<Outcome> outcome) {
    return span == null ? outcome : outcome.thenAccept(span::end).thenCompose(_ -> outcome);
  }
}
