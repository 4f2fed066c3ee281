package io.ringhold.txn;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A defect that is planted around the unchanged core, for a negative control.
enum Flaw {
  NONE,

  /// No defect. Its participant is made anew after each entry, as it is for those below. Its store
  /// drops no finished row, and all commands, replies and rows go through their bytes.
  ANOTHER_REPLICA,

  CONDITIONS_NOT_CHECKED,
  READ_KEYS_NOT_LOCKED,
  CONDITION_FAILS_BEHIND_AN_INTENT,
  ONE_SHARD_COMMIT_IGNORES_INTENTS,
  ANCHOR_IGNORES_INTENTS,
  EARLY_CHECK_IGNORES_INTENTS,
  RANGE_NOT_CHECKED,
  RANGE_IGNORES_INTENTS,
  DECISION_NOT_RECORDED,
  ANSWER_NOT_KEPT,
  FAILURE_NOT_RECORDED,
  ABORT_NOT_RECORDED,
  PREPARED_AGAIN_AFTER_ITS_END,
  CALLS_SHARE_THEIR_ATTEMPTS,
  SAME_ATTEMPT_AFTER_A_SPLIT,
  GET_IGNORES_INTENTS,
  PUT_IGNORES_INTENTS,
  READERS_IGNORE_EXPIRY,
  STAGED_EDIT_LOSES_THE_EXPIRY,
  FORGOTTEN_AND_NOT_REFUSED,
  OPEN_DECISION_FORGOTTEN,
  SILENCE_TAKEN_FOR_AN_ABORT,
  EACH_SHARD_ITS_OWN_TIME,
  TIME_OF_THE_ANCHOR_ALONE,
  TIME_NOT_RAISED_AT_READ_KEYS,
  COMPLETE_DESPITE_INTENTS,
  VERSIONS_GUESSED,
  SPLIT_LEAVES_ROWS_BEHIND,
  SPLIT_SHARD_KEEPS_ALL_KEYS,
  NEVER_FULL,
  NOBODY_LOOKS_FOR_THE_ABANDONED,
  YOUNGER_NOT_WOUNDED,
  NO_CLAIMS;

  /// What the participant gets instead of the command.
  TxnLogCommand distort(TxnLogCommand command, long shardTimeMs) {
    return switch (command) {
      case TxnLogCommand.Prepare(var attempt, var part) when this == CONDITIONS_NOT_CHECKED ->
          new TxnLogCommand.Prepare(attempt, new Txn(List.of(), part.keys(), part.writes()));
      case TxnLogCommand.PrepareAndDecide(var attempt, var part, var votes, var bytes, var prepared)
          when this == RANGE_NOT_CHECKED && part.conditions().equals(part.ranges()) ->
          new TxnLogCommand.PrepareAndDecide(
              attempt, new Txn(List.of(), part.keys(), part.writes()), votes, bytes, prepared);
      case TxnLogCommand.Resolve(var attempt, var keys, IntentResolution.Committed _)
          when this == EACH_SHARD_ITS_OWN_TIME ->
          new TxnLogCommand.Resolve(attempt, keys, new IntentResolution.Committed(shardTimeMs));
      case TxnLogCommand _ ->
          this == ANOTHER_REPLICA ? TxnCodec.command(TxnCodec.encode(command)) : command;
    };
  }

  /// Whether the participant does not see this lock while it applies the command.
  boolean hides(TxnRow lock, TxnLogCommand command, TxnStorage rows) {
    return switch (command) {
      case TxnLogCommand.PrepareAndDecide _ ->
          this == ANCHOR_IGNORES_INTENTS
              || (this == RANGE_IGNORES_INTENTS && !command.target().contains(lock.key()));
      case TxnLogCommand.Check _ -> this == EARLY_CHECK_IGNORES_INTENTS;
      case TxnLogCommand.Commit _ -> this == ONE_SHARD_COMMIT_IGNORES_INTENTS;
      case TxnLogCommand.Prepare(var _, var part) ->
          this == CONDITION_FAILS_BEHIND_AN_INTENT
              && !part.conditions().stream()
                  .allMatch(one -> one.holds(rows.value(one.key()), rows));
      case TxnLogCommand _ -> false;
    };
  }

  boolean hidesLocks() {
    return switch (this) {
      case ONE_SHARD_COMMIT_IGNORES_INTENTS,
          CONDITION_FAILS_BEHIND_AN_INTENT,
          ANCHOR_IGNORES_INTENTS,
          EARLY_CHECK_IGNORES_INTENTS,
          RANGE_IGNORES_INTENTS ->
          true;
      default -> false;
    };
  }

  /// What a machine does with a reply.
  List<TxnAction> react(TxnStateMachine machine, TxnLogCommand sent, TxnReply reply) {
    List<TxnAction> actions = machine.on(sent, distort(sent, reply));
    boolean skipsTheAbort =
        this == SAME_ATTEMPT_AFTER_A_SPLIT
            && !(reply instanceof TxnReply.Refused)
            && sent instanceof TxnLogCommand.Commit
            && actions.contains(new TxnAction.Send(new TxnLogCommand.Abort(sent.attempt())));
    return skipsTheAbort ? machine.start() : actions;
  }

  private TxnReply distort(TxnLogCommand sent, TxnReply reply) {
    return switch (reply) {
      case TxnReply.Voted(TxnAnswer.Committed(var _, var found))
          when this == TIME_OF_THE_ANCHOR_ALONE
              && !sent.target().contains(sent.attempt().anchor()) ->
          new TxnReply.Voted(new TxnAnswer.Committed(0, found));
      case TxnReply.Voted(TxnAnswer.Failed failed) when this == FAILURE_NOT_RECORDED ->
          new TxnReply.Decided(new TxnRow.Decision(sent.attempt(), failed, Map.of(), List.of(), 0));
      case TxnReply.Silent _
          when this == SILENCE_TAKEN_FOR_AN_ABORT && sent instanceof TxnLogCommand.Abort ->
          new TxnReply.Aborted();
      case TxnReply.Blocked _ when this == YOUNGER_NOT_WOUNDED -> new TxnReply.Blocked(List.of());
      case TxnReply.Done(var written) when this == VERSIONS_GUESSED -> {
        var guessed = new TreeMap<>(written);
        guessed.replaceAll((_, one) -> new TxnWriteResult(1, one.existed(), one.expiresAtMs()));
        yield new TxnReply.Done(guessed);
      }
      case TxnReply _ -> this == ANOTHER_REPLICA ? TxnCodec.reply(TxnCodec.encode(reply)) : reply;
    };
  }

  /// What the store keeps of the marks behind an entry.
  TxnWatermarks distort(TxnWatermarks before, TxnWatermarks after, boolean wrote) {
    return new TxnWatermarks(
        after.nowMs(),
        this == TIME_NOT_RAISED_AT_READ_KEYS && !wrote ? before.timeMs() : after.timeMs(),
        after.elapsedMs(),
        hidesLocks() ? Long.MIN_VALUE : after.openFromMs());
  }

  TxnLimits distort(TxnLimits limits) {
    return new TxnLimits(
        limits.abandonedAfterMs(),
        this == FORGOTTEN_AND_NOT_REFUSED ? Long.MAX_VALUE : limits.keepMs(),
        limits.registeredKeepMs(),
        limits.readBytes(),
        limits.recordedBytes(),
        this == NEVER_FULL ? Long.MAX_VALUE : limits.openBytes());
  }

  /// Whether leaders ask what is overdue. That wounds the younger, too.
  boolean sweeps() {
    return this != NOBODY_LOOKS_FOR_THE_ABANDONED && this != YOUNGER_NOT_WOUNDED;
  }

  boolean distortsRows() {
    return this == ANOTHER_REPLICA
        || this == READERS_IGNORE_EXPIRY
        || this == STAGED_EDIT_LOSES_THE_EXPIRY;
  }

  /// What the store keeps of a row.
  TxnRow distort(TxnRow row) {
    return switch (row) {
      case TxnRow.Intent read when this == READERS_IGNORE_EXPIRY && !read.writes() ->
          new TxnRow.Intent(
              read.attempt(), read.key(), null, read.sinceMs(), read.timeMs(), Value.NEVER);
      case TxnRow.Intent(
              var attempt,
              var key,
              TxnWrite.Edited edit,
              var sinceMs,
              var timeMs,
              var endMs)
          when this == STAGED_EDIT_LOSES_THE_EXPIRY -> {
        var immortal = new TxnWrite.Edited(key, edit.value(), edit.ttlMs(), Value.NEVER, 0);
        yield new TxnRow.Intent(attempt, key, immortal, sinceMs, timeMs, endMs);
      }
      case TxnRow _ -> TxnCodec.row(TxnCodec.name(row.name()), TxnCodec.encode(row));
    };
  }

  /// Whether the store loses the row behind an entry.
  boolean loses(TxnRow row, TxnWatermarks marks, TxnLimits limits) {
    return switch (row) {
      case TxnRow.Claim _ -> this == NO_CLAIMS;
      case TxnRow.Intent intent -> this == READ_KEYS_NOT_LOCKED && !intent.writes();
      case TxnRow.Ended(var attempt, var key, var _) ->
          this
              == (key.equals(attempt.anchor()) ? ABORT_NOT_RECORDED : PREPARED_AGAIN_AFTER_ITS_END);
      case TxnRow.Decision decision when decision.isFinished() -> this == ANSWER_NOT_KEPT;
      case TxnRow.Decision decision ->
          this == DECISION_NOT_RECORDED
              || (this == OPEN_DECISION_FORGOTTEN
                  && decision.attempt().txn().issuedAtMs() <= marks.nowMs() - limits.keepMs());
    };
  }
}
