package io.ringhold.server.raft.reads;

import io.ringhold.server.shard.Refusal;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Linearizable reads that came in one message, or in messages that were held and begun together.
/// All of them arrived before the first one asked anybody, so a replica that is fresh enough for
/// one is fresh enough for all.
///
/// Not for reads that must see a write of their own call, such as those of a SQL statement.
public final class Cohort {
  interface Check {
    /// @return why the replica cannot serve the read; null when it can
    @Nullable Refusal make() throws InterruptedException;
  }

  private final Map<Object, CompletableFuture<@Nullable Refusal>> byReplica =
      new ConcurrentHashMap<>();

  /// The first read of a replica makes the check, and the others wait for it. A refusal is not
  /// kept, so that a retry checks again.
  @Nullable Refusal once(Object replica, Check check) throws InterruptedException {
    CompletableFuture<@Nullable Refusal> own = new CompletableFuture<>();
    CompletableFuture<@Nullable Refusal> first = byReplica.putIfAbsent(replica, own);
    if (first != null) {
      try {
        Refusal refusal = first.get();
        // The first read may have had an earlier deadline than this one.
        return refusal != null && refusal.reason() == Refusal.Reason.DEADLINE
            ? check.make()
            : refusal;
      } catch (ExecutionException _) {
        return check.make();
      }
    }
    try {
      Refusal refusal = check.make();
      if (refusal != null) {
        byReplica.remove(replica);
      }
      own.complete(refusal);
      return refusal;
    } catch (InterruptedException | RuntimeException | Error e) {
      own.completeExceptionally(e);
      throw e;
    }
  }
}
