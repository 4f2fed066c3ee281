package io.ringhold.txn;

import java.util.List;

/// A defect that is planted around the unchanged core, for a negative control.
enum Flaw {
  NONE,

  /// No defect, but the participant is made anew after each entry, as it is for those below.
  ALWAYS_RESTARTED,

  CONDITIONS_NOT_CHECKED,
  READ_KEYS_NOT_LOCKED,
  CONDITION_FAILS_BEHIND_AN_INTENT,
  ONE_SHARD_COMMIT_IGNORES_INTENTS,
  DECISION_NOT_RECORDED,
  ANSWER_NOT_KEPT,
  FAILURE_NOT_RECORDED,
  ABORT_NOT_RECORDED,
  PREPARED_AGAIN_AFTER_ITS_END,
  CALLS_SHARE_THEIR_ATTEMPTS,
  SAME_ATTEMPT_AFTER_A_SPLIT,
  GET_IGNORES_INTENTS,
  PUT_IGNORES_INTENTS,
  FORGOTTEN_WITHOUT_A_WATERMARK,
  OPEN_DECISION_FORGOTTEN,
  SILENCE_TAKEN_FOR_AN_ABORT,
  EACH_SHARD_ITS_OWN_TIME,
  TIME_OF_THE_ANCHOR_ALONE,
  TIME_NOT_RAISED_AT_READ_KEYS,
  SPLIT_LEAVES_ROWS_BEHIND,
  SPLIT_SHARD_KEEPS_ALL_KEYS,
  NOTHING_FORGOTTEN,
  NOBODY_LOOKS_FOR_THE_ABANDONED,
  YOUNGER_NOT_WOUNDED,
  NO_CLAIMS;

  /// What the participant gets instead of the command.
  Command distort(Command command, long shardTimeMs) {
    return switch (command) {
      case Command.Prepare(var attempt, var part) when this == CONDITIONS_NOT_CHECKED ->
          new Command.Prepare(attempt, new Txn(List.of(), part.keys(), part.writes()));
      case Command.Resolve(var attempt, var keys, Fate.Committed _)
          when this == EACH_SHARD_ITS_OWN_TIME ->
          new Command.Resolve(attempt, keys, new Fate.Committed(shardTimeMs));
      case Command _ -> command;
    };
  }

  /// Whether the participant does not see the locks of others while it applies the command.
  boolean hidesLocksFrom(Command command, Rows rows) {
    return switch (command) {
      case Command.Commit _ -> this == ONE_SHARD_COMMIT_IGNORES_INTENTS;
      case Command.Prepare(var _, var part) ->
          this == CONDITION_FAILS_BEHIND_AN_INTENT
              && !part.conditions().stream().allMatch(one -> one.holds(rows.value(one.key())));
      case Command _ -> false;
    };
  }

  /// What a machine does with a reply.
  List<Action> react(Machine machine, Command sent, Reply reply) {
    List<Action> actions = machine.on(sent, distort(sent, reply));
    boolean skipsTheAbort =
        this == SAME_ATTEMPT_AFTER_A_SPLIT
            && !(reply instanceof Reply.Refused)
            && sent instanceof Command.Commit
            && actions.contains(new Action.Send(new Command.Abort(sent.attempt())));
    return skipsTheAbort ? machine.start() : actions;
  }

  private Reply distort(Command sent, Reply reply) {
    return switch (reply) {
      case Reply.Voted(Answer.Committed(var _, var found))
          when this == TIME_OF_THE_ANCHOR_ALONE
              && !sent.target().contains(sent.attempt().anchor()) ->
          new Reply.Voted(new Answer.Committed(0, found));
      case Reply.Voted(Answer.Failed failed) when this == FAILURE_NOT_RECORDED ->
          new Reply.Decided(new Row.Decision(sent.attempt(), failed, List.of(), 0));
      case Reply.Silent _
          when this == SILENCE_TAKEN_FOR_AN_ABORT && sent instanceof Command.Abort ->
          new Reply.Aborted();
      case Reply.Blocked _ when this == YOUNGER_NOT_WOUNDED -> new Reply.Blocked(List.of());
      case Reply _ -> reply;
    };
  }

  /// What the store keeps of the marks behind an entry.
  Marks distort(Marks before, Marks after, boolean wrote) {
    return new Marks(
        this == TIME_NOT_RAISED_AT_READ_KEYS && !wrote ? before.timeMs() : after.timeMs(),
        after.elapsedMs(),
        this == FORGOTTEN_WITHOUT_A_WATERMARK ? Long.MIN_VALUE : after.forgottenMs());
  }

  Limits distort(Limits limits) {
    return this == NOTHING_FORGOTTEN
        ? new Limits(limits.patienceMs(), limits.readBytes(), limits.openBytes(), Long.MAX_VALUE)
        : limits;
  }

  /// Whether the store loses the row behind an entry.
  boolean loses(Row row, Marks marks) {
    return switch (row) {
      case Row.Claim _ -> this == NO_CLAIMS;
      case Row.Intent intent -> this == READ_KEYS_NOT_LOCKED && !intent.writes();
      case Row.Ended(var attempt, var key) ->
          this
              == (key.equals(attempt.anchor()) ? ABORT_NOT_RECORDED : PREPARED_AGAIN_AFTER_ITS_END);
      case Row.Decision decision when decision.isFinished() -> this == ANSWER_NOT_KEPT;
      case Row.Decision decision ->
          this == DECISION_NOT_RECORDED
              || (this == OPEN_DECISION_FORGOTTEN
                  && decision.attempt().txn().issuedAtMs() <= marks.forgottenMs());
    };
  }
}
