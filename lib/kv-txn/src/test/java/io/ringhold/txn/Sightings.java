package io.ringhold.txn;

import io.ringhold.txn.Tally.Event;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Names the interesting cases among the steps of coordinators and resolvers.
final class Sightings {
  private Sightings() {}

  static Optional<Event> of(TxnStateMachine machine, TxnLogCommand sent, TxnReply reply) {
    return Optional.ofNullable(
        switch (reply) {
          case TxnReply.Decided(var decision) when machine instanceof Coordinator ->
              decided(sent, decision);
          case TxnReply.Decided(var decision) ->
              decision.isFinished() ? null : Event.COMMIT_FOUND_BY_A_RESOLVER;
          case TxnReply.Voted(TxnAnswer.Committed _)
              when sent instanceof TxnLogCommand.Prepare(var _, var part)
                  && part.writes().stream().anyMatch(TxnWrite.Edit.class::isInstance) ->
              Event.EDIT_STAGED;
          case TxnReply.Blocked(var younger) ->
              younger.isEmpty() ? Event.WAITED_FOR_AN_OLDER : Event.WOUNDED_A_YOUNGER;
          case TxnReply.Aborted _ when sent instanceof TxnLogCommand.Prepare ->
              Event.PREPARE_AFTER_ITS_END;
          case TxnReply.Aborted _
              when sent instanceof TxnLogCommand.Decide
                  || sent instanceof TxnLogCommand.PrepareAndDecide ->
              Event.DECIDE_AFTER_ITS_ABORT;
          case TxnReply.Refused(var reason) ->
              switch (reason) {
                case FULL -> Event.REFUSED_AS_FULL;
                case TOO_LARGE -> Event.REFUSED_AS_TOO_LARGE;
                case FORGOTTEN -> Event.REFUSED_AS_FORGOTTEN;
                case DEADLINE, ANSWER_LOST -> throw new AssertionError("a shard says " + reason);
              };
          case TxnReply _ -> null;
        });
  }

  private static @Nullable Event decided(TxnLogCommand sent, TxnRow.Decision decision) {
    if (decision.attempt().call() != sent.attempt().call()) {
      return Event.ANSWER_OF_ANOTHER_CALL;
    }
    if (decision.answer() instanceof TxnAnswer.Failed) {
      return switch (sent) {
        case TxnLogCommand.Decide _ -> Event.FAILED_ACROSS_SHARDS;
        case TxnLogCommand.Check _ -> Event.FAILED_BEFORE_ANY_LOCK;
        case TxnLogCommand _ -> null;
      };
    }
    if (sent instanceof TxnLogCommand.PrepareAndDecide last && !last.part().ranges().isEmpty()) {
      return Event.RANGE_HELD_ACROSS_SHARDS;
    }
    if (decision.attempt().number() > 0) {
      return Event.COMMITTED_AT_A_LATER_ATTEMPT;
    }
    return sent instanceof TxnLogCommand.Commit
        ? Event.COMMITTED_IN_ONE_SHARD
        : decision.isFinished() ? null : Event.COMMITTED_ACROSS_SHARDS;
  }

  static Optional<Event> killedBefore(TxnAction action) {
    return Optional.ofNullable(
        switch (action) {
          case TxnAction.Send(TxnLogCommand.Prepare _) -> Event.KILLED_BEFORE_A_PREPARE;
          case TxnAction.Send(TxnLogCommand.Decide _),
              TxnAction.Send(TxnLogCommand.PrepareAndDecide _) ->
              Event.KILLED_BEFORE_THE_DECISION;
          case TxnAction.Send(TxnLogCommand.Resolve _) -> Event.KILLED_BEFORE_A_RESOLVE;
          case TxnAction.Send(TxnLogCommand.Settle _) -> Event.KILLED_BEFORE_SETTLING;
          case TxnAction.Report _ -> Event.KILLED_BEFORE_THE_REPORT;
          case TxnAction _ -> null;
        });
  }
}
