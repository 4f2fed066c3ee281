package io.ringhold.txn;

import java.util.EnumMap;
import java.util.Map;

/// How often something has happened in all histories. Checks prove nothing about what never has.
final class Tally {
  enum Event {
    COMMITTED_IN_ONE_SHARD,
    COMMITTED_ACROSS_SHARDS,
    READ_ONLY_ACROSS_SHARDS,
    FAILED_ACROSS_SHARDS,
    EDIT_STAGED,
    FAILED_BEFORE_ANY_LOCK,
    RANGE_HELD_ACROSS_SHARDS,
    COMMITTED_AT_A_LATER_ATTEMPT,
    ANSWER_OF_ANOTHER_CALL,
    NOT_APPLIED,
    UNKNOWN_AND_APPLIED,
    UNKNOWN_AND_NOT_APPLIED,
    WAITED_FOR_AN_OLDER,
    WOUNDED_A_YOUNGER,
    PREPARE_AFTER_ITS_END,
    DECIDE_AFTER_ITS_ABORT,
    COMMIT_FOUND_BY_A_RESOLVER,
    ABANDONED,
    GET_WAITED,
    GET_PASSED_A_LATER_INTENT,
    PUT_MET_A_LOCK,
    PUT_QUEUED,
    EXPIRED_UNDER_AN_INTENT,
    ANSWER_LOST,
    REFUSED_AS_FULL,
    REFUSED_AS_TOO_LARGE,
    REFUSED_AS_FORGOTTEN,
    COMMIT_TIME_AHEAD_OF_THE_CLOCK,
    KILLED_BEFORE_A_PREPARE,
    KILLED_BEFORE_THE_DECISION,
    KILLED_BEFORE_A_RESOLVE,
    KILLED_BEFORE_SETTLING,
    KILLED_BEFORE_THE_REPORT,
    RESTART_WITH_INTENTS,
    MOVE_WITH_INTENTS,
    SPLIT_WITH_INTENTS,
    SPLIT_WITH_AN_OPEN_DECISION,
    SPLIT_BEFORE_A_ONE_SHARD_COMMIT
  }

  private final Map<Event, Long> counts = new EnumMap<>(Event.class);

  synchronized void count(Event event) {
    counts.merge(event, 1L, Long::sum);
  }

  void countIf(boolean happened, Event event) {
    if (happened) {
      count(event);
    }
  }

  synchronized Map<Event, Long> counts() {
    return new EnumMap<>(counts);
  }
}
