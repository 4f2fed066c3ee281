package io.ringhold.available;

/// A defect that a [Node] plants around the unchanged core, for a negative control.
enum Flaw {
  NONE,
  HINT_OVERWRITES,
  TOMBSTONE_DROPPED_EARLY,
  WALL_CLOCK_ORDER,
  REPAIR_LOSES_A_SIBLING,
  REPLY_BEFORE_SYNC,
  DISK_TRUSTED_AT_START
}
