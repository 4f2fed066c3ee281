package io.ringhold.txn;

import io.ringhold.txn.Tally.Event;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Names the interesting cases among the steps of coordinators and resolvers.
final class Sightings {
  private Sightings() {}

  static Optional<Event> of(Machine machine, Command sent, Reply reply) {
    return Optional.ofNullable(
        switch (reply) {
          case Reply.Decided(var decision) when machine instanceof Coordinator ->
              decided(sent, decision);
          case Reply.Decided(var decision) ->
              decision.isFinished() ? null : Event.COMMIT_FOUND_BY_A_RESOLVER;
          case Reply.Voted(Answer.Committed _)
              when sent instanceof Command.Prepare(var _, var part)
                  && part.writes().stream().anyMatch(Write.Edit.class::isInstance) ->
              Event.EDIT_STAGED;
          case Reply.Blocked(var younger) ->
              younger.isEmpty() ? Event.WAITED_FOR_AN_OLDER : Event.WOUNDED_A_YOUNGER;
          case Reply.Aborted _ when sent instanceof Command.Prepare -> Event.PREPARE_AFTER_ITS_END;
          case Reply.Aborted _
              when sent instanceof Command.Decide || sent instanceof Command.PrepareAndDecide ->
              Event.DECIDE_AFTER_ITS_ABORT;
          case Reply.Refused(var reason) ->
              switch (reason) {
                case FULL -> Event.REFUSED_AS_FULL;
                case TOO_LARGE -> Event.REFUSED_AS_TOO_LARGE;
                case FORGOTTEN -> Event.REFUSED_AS_FORGOTTEN;
                case DEADLINE, ANSWER_LOST -> throw new AssertionError("a shard says " + reason);
              };
          case Reply _ -> null;
        });
  }

  private static @Nullable Event decided(Command sent, Row.Decision decision) {
    if (decision.attempt().call() != sent.attempt().call()) {
      return Event.ANSWER_OF_ANOTHER_CALL;
    }
    if (decision.answer() instanceof Answer.Failed) {
      return switch (sent) {
        case Command.Decide _ -> Event.FAILED_ACROSS_SHARDS;
        case Command.Check _ -> Event.FAILED_BEFORE_ANY_LOCK;
        case Command _ -> null;
      };
    }
    if (sent instanceof Command.PrepareAndDecide last && !last.part().ranges().isEmpty()) {
      return Event.RANGE_HELD_ACROSS_SHARDS;
    }
    if (decision.attempt().number() > 0) {
      return Event.COMMITTED_AT_A_LATER_ATTEMPT;
    }
    return sent instanceof Command.Commit
        ? Event.COMMITTED_IN_ONE_SHARD
        : decision.isFinished() ? null : Event.COMMITTED_ACROSS_SHARDS;
  }

  static Optional<Event> killedBefore(Action action) {
    return Optional.ofNullable(
        switch (action) {
          case Action.Send(Command.Prepare _) -> Event.KILLED_BEFORE_A_PREPARE;
          case Action.Send(Command.Decide _), Action.Send(Command.PrepareAndDecide _) ->
              Event.KILLED_BEFORE_THE_DECISION;
          case Action.Send(Command.Resolve _) -> Event.KILLED_BEFORE_A_RESOLVE;
          case Action.Send(Command.Settle _) -> Event.KILLED_BEFORE_SETTLING;
          case Action.Report _ -> Event.KILLED_BEFORE_THE_REPORT;
          case Action _ -> null;
        });
  }
}
