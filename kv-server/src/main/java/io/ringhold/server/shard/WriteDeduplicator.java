package io.ringhold.server.shard;

import io.ringhold.server.shard.ClientSessions.Verdict;
import java.util.function.Supplier;

/// Applies a write that has an identity at most once, and gives its retries the first answer.
record WriteDeduplicator(ClientSessions sessions, IdempotencyRows keys) {
  /// @param apply applies the write's operations
  Outcome applyOnce(
      RequestIdentity identity,
      Command.Write write,
      Receipt receipt,
      EntryTime time,
      Supplier<Outcome> apply) {
    return switch (judge(identity, write, time)) {
      case Verdict.Repeat(Outcome.Written written)
          when written.existed().size() != write.operations().size() ->
          new Outcome.SessionExpired(
              receipt,
              "this request was applied by an earlier attempt, together with others whose keys belong to another shard since a split. Read the key to find its version",
              time.nowMs());
      case Verdict.Repeat(var answer) -> answer;
      case Verdict.KeyReused() ->
          new Outcome.ConditionFailed(receipt, 0, Outcome.ConditionFailed.KEY_REUSED);
      case Verdict.Refuse(var why) ->
          new Outcome.SessionExpired(
              receipt,
              "this request was not applied now, and whether an earlier attempt was is no longer known: %s. Read the key to find out"
                  .formatted(why),
              time.nowMs());
      case Verdict.TooEarly(var aheadMs, var allowedMs) -> {
        long waitMs = aheadMs - allowedMs;
        yield new Outcome.ClockAhead(
            receipt,
            "the client's clock was at least %d ms ahead of the time of shard %d; not applied. Set that clock; the same request can be sent again in %d ms"
                .formatted(aheadMs, receipt.shard(), waitMs),
            waitMs);
      }
      case Verdict.Apply() -> {
        Outcome outcome = apply.get();
        if (!(outcome instanceof Outcome.Refused)) {
          remember(identity, write, outcome, time);
        }
        yield outcome;
      }
    };
  }

  /// The sessions also judge a key without a row. They have the answer if the first attempt came
  /// before the cluster reached the feature level of these rows.
  private Verdict judge(RequestIdentity identity, Command.Write write, EntryTime time) {
    return identity.key() == null
        ? sessions.judge(identity, time)
        : keys.judge(identity, write, time).orElseGet(() -> sessions.judge(identity, time));
  }

  private void remember(
      RequestIdentity identity, Command.Write write, Outcome outcome, EntryTime time) {
    if (identity.key() == null) {
      sessions.remember(identity, outcome, time);
    } else {
      keys.remember(identity, write, outcome, time);
    }
  }
}
