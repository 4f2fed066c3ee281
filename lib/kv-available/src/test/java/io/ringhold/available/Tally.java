package io.ringhold.available;

import java.util.EnumMap;
import java.util.Map;

/// How often something has happened in all histories. Checks prove nothing about what never has.
final class Tally {
  enum Event {
    ACKNOWLEDGED,
    NOT_APPLIED,
    INDETERMINATE,
    READ,
    READ_THAT_MUST_SEE_A_WRITE,
    SIBLINGS_SHOWN,
    HINT_SENT,
    READ_REPAIR,
    KEY_COLLECTED,
    LATE_REQUEST,
    KILL,
    DISK_LOST,
    DISK_SET_BACK,
    CHANGE_FINISHED
  }

  private final Map<Event, Long> counts = new EnumMap<>(Event.class);

  void count(Event event) {
    counts.merge(event, 1L, Long::sum);
  }

  Map<Event, Long> counts() {
    return counts;
  }
}
